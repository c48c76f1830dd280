package io.balsa.admin;

import java.util.OptionalInt;

import io.balsa.node.GroupMembers;
import io.balsa.raft.Change;

/** Reaches the leader of a running group. Each call returns the members as they are when it ends. */
public interface Group {
    GroupMembers list();

    /** Changes the members, and waits until that is complete. */
    GroupMembers apply(Change change);

    /** Transfers leadership to {@code to}, or if that is empty, to the member with the most complete log. */
    GroupMembers handOver(OptionalInt to);

    /** Returns the version of the state machine's rules that came with the last call's members. */
    default int version() {
        return 0;
    }
}
