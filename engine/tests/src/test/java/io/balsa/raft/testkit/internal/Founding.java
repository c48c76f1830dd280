package io.balsa.raft.testkit.internal;

import java.util.List;

import io.balsa.raft.shared.GroupId;

/** Says under which name and generation a group is founded, and on which hosts. */
record Founding(String name, long generation, List<Integer> founders) {
    GroupId id() {
        return GroupId.of(name, generation);
    }

    @Override
    public String toString() {
        return name + "/" + generation + founders;
    }
}
