package io.balsa.kv.cli;

import java.util.OptionalInt;

import io.balsa.admin.Group;
import io.balsa.kv.KvGroup;
import io.balsa.node.GroupMembers;
import io.balsa.raft.Change;

/** Lets the shared commands reach the group of a store. */
record StoreGroup(KvGroup cluster) implements Group {
    @Override
    public GroupMembers list() {
        return cluster.list();
    }

    @Override
    public GroupMembers apply(Change change) {
        return cluster.apply(change);
    }

    @Override
    public GroupMembers handOver(OptionalInt to) {
        return cluster.handOver(to);
    }
}
