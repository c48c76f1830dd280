package io.balsa.raft.shared;

/**
 * Holds the advice for a member whose wiped directory was formatted with another cluster id than its group's. A rebuild
 * keeps the id of a sound directory, and the member cannot tell which id is right, so the advice names its condition.
 */
public final class WrongClusterId {
    /** The programs replace these words with their options. */
    public static final String REBUILD = "rebuild the member with the group's cluster id";
    public static final String CURE =
        "If a wiped directory got another cluster id than its group has, empty it again, and " + REBUILD;

    private WrongClusterId() {
    }
}
