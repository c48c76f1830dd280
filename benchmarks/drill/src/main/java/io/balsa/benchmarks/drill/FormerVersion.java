package io.balsa.benchmarks.drill;

import java.nio.file.Path;
import java.util.List;

/**
 * Names a version from which the store is upgraded.
 *
 * @param level the newest level that the version knows
 */
record FormerVersion(String commit, int level) {
    /** The oldest comes first. */
    static final List<FormerVersion> ALL = List.of(new FormerVersion("98f7ee6", 2), new FormerVersion("fcb8a450", 5),
        new FormerVersion("5df88623", 8), new FormerVersion("b8e52cdb", 8), new FormerVersion("25bf9b79", 9),
        new FormerVersion("e4ef2f68", 9), new FormerVersion("7d278b01", 9), new FormerVersion("c795d7e9", 9),
        new FormerVersion("d2ab1c2f", 9));

    /** Returns the folder of its build, which {@code .ci/run} uses too. */
    Path folder() {
        final String cache = System.getenv().getOrDefault("XDG_CACHE_HOME",
            System.getenv().getOrDefault("HOME", "/tmp") + "/.cache");
        return Path.of(cache, "balsa", "versions", commit);
    }

    /** Returns its checkout. */
    Path root() {
        return folder().resolve("source");
    }

    @Override
    public String toString() {
        return commit;
    }
}
