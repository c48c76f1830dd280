package io.balsa.raft.core;

/** Takes its members from {@link Roster}, so that a test adds only directories or priorities. */
interface Rostered extends Configuration {
    Roster roster();

    @Override
    default int[] voters() {
        return roster().voters();
    }

    @Override
    default int[] outgoing() {
        return roster().outgoing();
    }

    @Override
    default int[] next() {
        return roster().next();
    }

    @Override
    default int[] learners() {
        return roster().learners();
    }
}
