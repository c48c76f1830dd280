package io.balsa.benchmarks.rig;

import java.util.Locale;

/** Names what is measured on a link between hosts. */
enum Trial {
    SMALL("small writes, one at a time"),
    LARGE("large writes, one at a time"),
    PIPELINED("pipelined writes"),
    DOWN("small writes, one at a time, with one member down"),
    SNAPSHOT("a snapshot for a member that returns");

    private final String title;

    Trial(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
