package io.balsa.kv;

import java.util.ArrayList;
import java.util.List;

import io.balsa.admin.DirectoryNotices;
import io.balsa.admin.OptionNames;
import io.balsa.kv.resp.HostPort;
import io.balsa.node.OpenNode;
import io.balsa.raft.shared.WrongClusterId;
import io.balsa.raft.spi.Storage;

/** Tells an operator how a node has started: its directory, its ports and its key. */
final class StartNotices {
    private final KvNode.Options options;
    private final Storage.Identity identity;
    private final List<String> lines = new ArrayList<>();
    private final List<String> routine = new ArrayList<>();

    private StartNotices(KvNode.Options options, Storage.Identity identity) {
        this.options = options;
        this.identity = identity;
    }

    static StartNotices of(KvNode.Options options, OpenNode node, ClientPlaces places, HostPort advertised) {
        final StartNotices notices = new StartNotices(options, node.storage().identity());
        notices.lines.addAll(DirectoryNotices.of("node " + options.id(), options.dir(), node, options.rebuild()));
        if (node.preparation() == OpenNode.Preparation.FORMATTED
            && notices.identity.standing() == Storage.Standing.VOTER) {
            notices.routine.addAll(notices.lines);
        }
        final long stored = notices.identity.clusterId();
        if (options.clusterId().orElse(stored) != stored) {
            notices.lines.add("--cluster-id " + Long.toHexString(options.clusterId().getAsLong()) + " has no effect: "
                + "directory " + options.dir() + " belongs to cluster " + Long.toHexString(stored)
                + "; leave the option out, or give the directory of that cluster. "
                + OptionNames.translate(WrongClusterId.CURE));
        }
        if (options.unsafeRecovery()) {
            notices.addRecovery();
        }
        if (options.respAdvertised().isEmpty()) {
            ClientReach.warning(new HostPort(options.respHost(), options.respPort()),
                node.members().values().stream().map(HostPort::parse).toList()).ifPresent(notices.lines::add);
        }
        ClientReach.ofAdvertised(advertised).ifPresent(notices.lines::add);
        places.notice().ifPresent(notices.lines::add);
        ExposedPort.atStart(options).ifPresent(notices.lines::add);
        notices.addRoutine(node.transport().description());
        options.clusterKey().ifPresent(key -> notices.addRoutine("cluster key " + key.fingerprints()));
        return notices;
    }

    /** Returns a line for each notice. */
    List<String> all() {
        return List.copyOf(lines);
    }

    /** Returns the lines that need attention. */
    List<String> warnings() {
        return lines.stream().filter(line -> !routine.contains(line)).toList();
    }

    private void addRoutine(String line) {
        lines.add(line);
        routine.add(line);
    }

    private void addRecovery() {
        final String node = "node " + options.id();
        lines.add(switch (identity.standing()) {
            case REBUILDING, VOTE_LOST -> "unsafe recovery: " + node + " waits until all others have answered; the "
                + "cluster goes on with the longest log that is left, and writes that no disk kept are lost";
            case FOLLOWER, JOINING -> node + " has never voted: if the unsafe recovery waits for it, the nodes log "
                + "what it needs";
            case VOTER -> node + " lacks nothing: --unsafe-recover changes nothing here";
        });
    }
}
