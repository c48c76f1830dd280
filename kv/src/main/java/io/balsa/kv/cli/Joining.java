package io.balsa.kv.cli;

import io.balsa.admin.Newcomer;
import io.balsa.kv.KvNode.Options;
import io.balsa.node.GroupMembers;

/** Prepares a node that was started with {@code --join}. */
final class Joining {
    private Joining() {
    }

    /** Returns the options with which a voter that lost its directory is rebuilt. */
    static Options rebuilt(Options options, Newcomer lost, GroupMembers group) {
        return options.toBuilder().members(lost.placesIn(group)).build().withBootstrap(false).withRebuild(true)
            .withClusterId(Long.parseUnsignedLong(group.clusterId(), 16)).withDurability(group.durability());
    }
}
