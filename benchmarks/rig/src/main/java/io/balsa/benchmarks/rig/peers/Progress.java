package io.balsa.benchmarks.rig.peers;

/**
 * Tells how far a member has come.
 *
 * @param leads   whether it is the leader
 * @param term    its current term, or another count that each new leader raises
 * @param applied the index of the last entry that it has applied
 */
public record Progress(boolean leads, long term, long applied) {
    static Progress parse(String line) {
        final String[] words = line.split(" ", -1);
        return new Progress(Boolean.parseBoolean(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2]));
    }

    String line() {
        return leads + " " + term + " " + applied;
    }
}
