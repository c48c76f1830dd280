package io.balsa.raft.testkit;

/** What a run counts, so that a test can tell whether its seeds have exercised a feature. */
enum Milestone {
    ORDERED_AT_MEMBER, ORDERED_ROAMING, ORDERED_REMOTE, REMOTE_QUERY, FEED_ENTRY, REMOTE_FEED_ENTRY, FEED_GONE,
    START_FROM_MARK, RESTORE_ON_DISK, READ_UNDER_LEASE, PAUSE_IN_CYCLE, HAND_OVER_BY_PRIORITY, HAND_OVER_ON_REQUEST,
    CHANGE_OF_MEMBERS, ELECTION
}
