package io.balsa.raft.core;

/** Takes its members from {@link Seats}, so that a test adds only directories or priorities. */
interface Seated extends Configuration {
    Seats seats();

    @Override
    default int[] voters() {
        return seats().voters();
    }

    @Override
    default int[] outgoing() {
        return seats().outgoing();
    }

    @Override
    default int[] next() {
        return seats().next();
    }

    @Override
    default int[] learners() {
        return seats().learners();
    }
}
