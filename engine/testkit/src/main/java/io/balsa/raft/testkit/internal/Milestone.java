package io.balsa.raft.testkit.internal;

import io.balsa.raft.testkit.Simulation;

/** Names the events that a run counts, so that a test can tell whether its seeds have exercised a feature. */
enum Milestone {
    ORDERED_AT_MEMBER, ORDERED_ROAMING, ORDERED_REMOTE, REMOTE_QUERY, FEED_ENTRY, REMOTE_FEED_ENTRY, FEED_GONE,
    START_FROM_MARK, RESTORE_ON_DISK, READ_UNDER_LEASE, PAUSE_IN_CYCLE, HAND_OVER_BY_PRIORITY, HAND_OVER_ON_REQUEST,
    CHANGE_OF_MEMBERS, ELECTION, COMMAND_IN_RUN,
    SLOW_CALL, CALLER_LEFT, REPLY_BYTES_WEIGHED, TURN_OF_NEW_LEADER, TURN_OF_TIMER, TURN_OF_FEED, TURN_OF_COMMANDS,
    TURN_OF_LOOK, QUERY_RUN_ONCE, QUERY_SHED, COMMAND_LOGGED_ONCE, COMMAND_SHED, SESSION_GIVEN_BACK,
    IDLE_STREAM_RENEWED;

    /** Whether only runs with {@link Simulation.Feature#OVERLOAD} count it. */
    boolean needsOverload() {
        return compareTo(SLOW_CALL) >= 0;
    }
}
