package io.balsa.benchmarks.rig.plan;

import java.util.Locale;

import io.balsa.benchmarks.rig.peers.Contender;

/** Names what is measured on a link between hosts. */
public enum Trial {
    SMALL("small writes, one at a time"),
    LARGE("large writes, one at a time"),
    PIPELINED("pipelined writes"),
    DOWN("small writes, one at a time, with one member down"),
    SNAPSHOT("a snapshot for a member that returns");

    private final String title;

    Trial(String title) {
        this.title = title;
    }

    public String title() {
        return title;
    }

    /** Tells whether {@code system} is put through this trial. */
    public boolean appliesTo(Contender system) {
        return system != Contender.TCP || (this != LARGE && this != DOWN);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
