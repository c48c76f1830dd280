package io.balsa.benchmarks.drill;

import java.nio.file.Path;

/**
 * Names the version from which the store is upgraded.
 *
 * @param level the newest level that the version knows
 */
record FormerVersion(String commit, int level) {
    static final FormerVersion LAST_RELEASE = new FormerVersion("4245c61a", 10);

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
