package io.balsa.kv;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.resp.HostPort;
import io.balsa.node.OpenNode;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Storage;

/** Tells an operator what a start did to the node's directory, and what the node may do until it is complete. */
final class StartNotices {
    private final KvNode.Options options;
    private final Storage.Identity identity;
    private final List<String> lines = new ArrayList<>();

    private StartNotices(KvNode.Options options, Storage.Identity identity) {
        this.options = options;
        this.identity = identity;
    }

    /** Returns a line for each notice. */
    static List<String> of(KvNode.Options options, OpenNode node) {
        final StartNotices notices = new StartNotices(options, node.storage().identity());
        notices.addPreparation(node.preparation());
        notices.addStanding();
        if (options.unsafeRecovery()) {
            notices.addRecovery();
        }
        if (options.respAdvertised().isEmpty()) {
            ClientReach.warning(new HostPort(options.respHost(), options.respPort()),
                node.members().values().stream().map(HostPort::parse).toList()).ifPresent(notices.lines::add);
        }
        ExposedPort.atStart(options).ifPresent(notices.lines::add);
        notices.lines.add(node.transport().description());
        options.clusterKey().ifPresent(key -> notices.lines.add("cluster key " + key.fingerprints()));
        return notices.lines;
    }

    private void addPreparation(OpenNode.Preparation preparation) {
        final Path dir = options.dir();
        switch (preparation) {
            case NONE -> {
                if (options.rebuild()) {
                    lines.add("directory " + dir + " is sound: --rebuild left it as it is");
                }
            }
            case FORMATTED -> lines.add("directory " + dir + " was empty: " + switch (identity.standing()) {
                case VOTER -> "formatted for a founding member";
                case JOINING -> "formatted for a new member";
                default -> "this node follows but does not vote, since it may have forgotten votes; start with "
                    + "bootstrap only when the whole cluster is new";
            });
            case EMPTIED -> lines.add("directory " + dir + " was emptied to be rebuilt: "
                + (identity.standing() == Storage.Standing.REBUILDING ? "term and vote are kept" : "its votes are lost")
                + (Files.exists(dir.resolve("damaged")) ? ", its other files are in " + dir.resolve("damaged") : ""));
        }
    }

    private void addStanding() {
        switch (identity.standing()) {
            case REBUILDING -> lines.add("node " + options.id() + (identity.durability() == Durability.FORCED
                ? " is being rebuilt: it neither votes nor counts until it durably holds"
                : " ended without a clean stop, or is being rebuilt, and may lack writes that it acknowledged: it "
                    + "neither votes nor counts until it holds")
                + " what a majority of the others has confirmed");
            case VOTE_LOST -> lines.add("node " + options.id() + " is being rebuilt and has lost its votes: it "
                + "neither votes nor counts until all other members have answered and it durably holds what a majority "
                + "of them has confirmed");
            case JOINING -> lines.add("node " + options.id() + " is new to its group: it votes once the group has made "
                + "it a voter");
            case VOTER, FOLLOWER -> {
                // the notice of the preparation says it
            }
        }
    }

    private void addRecovery() {
        final boolean lacksEntries = switch (identity.standing()) {
            case REBUILDING, VOTE_LOST -> true;
            case VOTER, FOLLOWER, JOINING -> false;
        };
        lines.add(lacksEntries
            ? "unsafe recovery: node " + options.id() + " waits until all others have answered; the cluster goes "
                + "on with the longest log that is left, and writes that no disk kept are lost"
            : "node " + options.id() + " lacks nothing: --unsafe-recover changes nothing here");
    }
}
