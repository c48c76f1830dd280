package io.balsa.kv.server;

import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.balsa.aeron.SealStatus;
import io.balsa.kv.resp.OptionNames;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.spi.Storage;

/** Writes a node's status as JSON. */
public final class StatusText {
    private static final String CLUSTER_ID = "cluster_id:";
    private static final String STATE_LIMIT = "stateLimit";

    private StatusText() {
    }

    static String json(RaftStatus status, Storage.Standing opened, KvStateMachine machine, long stateLimit,
                       SealStatus seal) {
        final StringBuilder json = new StringBuilder(512).append('{');
        number(json, "id", status.nodeId());
        text(json, "role", role(status));
        number(json, "term", status.term());
        number(json, "leader", status.leaderId());
        number(json, "firstIndex", status.snapshots().firstIndex());
        number(json, "lastIndex", status.lastIndex());
        number(json, "durableIndex", status.durableIndex());
        number(json, "commitIndex", status.commitIndex());
        number(json, "appliedIndex", status.appliedIndex());
        literal(json, "voter", Boolean.toString(status.voter()));
        text(json, "standing", standing(status, opened));
        text(json, "durability", status.durability().name().toLowerCase(Locale.ROOT));
        number(json, "unforced", status.lastIndex() - status.durableIndex());
        textOrNull(json, "quorumTrouble", status.quorumTrouble());
        text(json, "clusterId", Long.toHexString(status.clusterId()));
        number(json, "elections", status.elections());
        name(json, "peers").append('[');
        for (final RaftStatus.Peer peer : status.peers()) {
            peer(json, peer);
        }
        json.append(']');
        number(json, "snapshotIndex", status.snapshots().index());
        number(json, "snapshotsTaken", status.snapshots().taken());
        number(json, "snapshotsInstalled", status.snapshots().installed());
        literal(json, "snapshotWriting", Boolean.toString(status.snapshots().writing()));
        number(json, "snapshotReceived", status.snapshots().received());
        number(json, "snapshotReceiving", status.snapshots().receiving());
        textOrNull(json, "snapshotFailure", status.snapshots().failure());
        number(json, "sessions", machine.sessionCount());
        number(json, "keys", machine.view().map().size());
        number(json, "stateBytes", machine.heapBytes());
        number(json, STATE_LIMIT, stateLimit);
        number(json, "framesDropped", status.framesDropped());
        number(json, "sendsRefused", status.sendsRefused());
        seal(json, seal);
        number(json, "checkIndex", status.stateCheck().index());
        text(json, "stateHash", Long.toHexString(status.stateCheck().hash()));
        number(json, "agreedIndex", status.stateCheck().agreedIndex());
        textOrNull(json, "mismatch", status.stateCheck().mismatch());
        number(json, "slowApplies", status.slowApplies().count());
        number(json, "slowestApplyMs", status.slowApplies().longestMs());
        name(json, "stages").append('[');
        for (final RaftStatus.Stage stage : status.stages()) {
            stage(json, stage);
        }
        json.append(']');
        members(json, status.members());
        literal(json, "removed", Boolean.toString(status.removed()));
        textOrNull(json, "failure", status.failure());
        return json.append('}').toString();
    }

    /** The group as this node knows it. */
    static String group(RaftStatus status) {
        final StringBuilder json = new StringBuilder(512).append('{');
        number(json, "leader", status.leaderId());
        number(json, "term", status.term());
        text(json, "clusterId", Long.toHexString(status.clusterId()));
        text(json, "durability", status.durability().name().toLowerCase(Locale.ROOT));
        members(json, status.members());
        return json.append('}').toString();
    }

    private static void members(StringBuilder json, Membership.Entry entry) {
        final List<Member> members = entry.membership().members();
        final boolean learning = members.stream().anyMatch(Member::willVote);
        final boolean joint = members.stream().anyMatch(Member::voted);
        number(json, "level", entry.membership().level());
        number(json, "membersIndex", entry.index());
        literal(json, "changing", Boolean.toString(learning || joint));
        name(json, "members").append('[');
        for (final Member member : members) {
            separate(json).append('{');
            number(json, "id", member.id());
            text(json, "role", role(joint ? member.voted() : member.votes(),
                learning ? member.willVote() : member.votes()));
            text(json, "address", member.address());
            text(json, "store", shortened(member.store()));
            json.append('}');
        }
        json.append(']');
    }

    /**
     * Returns enough of a store id to tell directories apart. The whole id marks the records of the log, so a client
     * that knew it could store a value that recovery takes for a record.
     */
    static String shortened(long storeId) {
        return storeId == Membership.ANY_STORE ? "" : HexFormat.of().toHexDigits(storeId).substring(0, 6);
    }

    /**
     * @param before whether it voted before the change under way, if there is one
     * @param after  whether it does after that
     */
    private static String role(boolean before, boolean after) {
        return before ? after ? "voter" : "leaving" : after ? "joining" : "learner";
    }

    /**
     * The group's word comes first: a server that it removed, or made a learner, does not vote whatever its directory
     * says.
     */
    private static String standing(RaftStatus status, Storage.Standing opened) {
        if (status.removed()) {
            return "removed";
        }
        final boolean learns = status.members().membership().find(status.nodeId())
            .filter(self -> !self.votes() && !self.voted() && !self.willVote()).isPresent();
        return learns ? "learner"
            : (status.voter() ? Storage.Standing.VOTER : opened).name().toLowerCase(Locale.ROOT);
    }

    private static void textOrNull(StringBuilder json, String name, Optional<String> value) {
        if (value.isPresent()) {
            text(json, name, OptionNames.translate(value.get()));
        } else {
            literal(json, name, "null");
        }
    }

    /** The heap that a node has for the state, in what {@link #json} made; no limit where another version says none. */
    static long stateLimitIn(String json) {
        final JsonElement limit = JsonParser.parseString(json).getAsJsonObject().get(STATE_LIMIT);
        return limit == null ? Long.MAX_VALUE : limit.getAsLong();
    }

    /** The cluster's id in the answer to INFO; empty where a node of another version leaves it out. */
    public static OptionalLong clusterIdIn(String info) {
        return info.lines().filter(line -> line.startsWith(CLUSTER_ID))
            .mapToLong(line -> Long.parseUnsignedLong(line.substring(CLUSTER_ID.length()).strip(), 16)).findFirst();
    }

    private static void seal(StringBuilder json, SealStatus seal) {
        name(json, "seal").append('{');
        text(json, "key", seal.key());
        number(json, "unsealed", seal.unsealed());
        number(json, "wrongKey", seal.wrongKey());
        number(json, "damaged", seal.damaged());
        number(json, "stale", seal.stale());
        number(json, "misdirected", seal.misdirected());
        json.append('}');
    }

    private static void stage(StringBuilder json, RaftStatus.Stage stage) {
        separate(json).append('{');
        text(json, "name", stage.name());
        number(json, "count", stage.count());
        number(json, "p50Ns", stage.p50Ns());
        number(json, "p99Ns", stage.p99Ns());
        number(json, "maxNs", stage.maxNs());
        json.append('}');
    }

    private static void peer(StringBuilder json, RaftStatus.Peer peer) {
        separate(json).append('{');
        number(json, "id", peer.nodeId());
        number(json, "matchIndex", peer.matchIndex());
        number(json, "nextIndex", peer.nextIndex());
        literal(json, "streaming", Boolean.toString(peer.streaming()));
        literal(json, "connected", Boolean.toString(peer.connected()));
        text(json, "resp", peer.advertised());
        json.append('}');
    }

    private static String role(RaftStatus status) {
        return status.role().name().toLowerCase(Locale.ROOT);
    }

    private static void number(StringBuilder json, String name, long value) {
        name(json, name).append(value);
    }

    private static void literal(StringBuilder json, String name, String value) {
        name(json, name).append(value);
    }

    private static void text(StringBuilder json, String name, String value) {
        name(json, name).append('"');
        for (int i = 0; i < value.length(); i++) {
            final char c = value.charAt(i);
            if (c == '"' || c == '\\') {
                json.append('\\').append(c);
            } else if (c < ' ') {
                json.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                json.append(c);
            }
        }
        json.append('"');
    }

    private static StringBuilder name(StringBuilder json, String name) {
        return separate(json).append('"').append(name).append("\":");
    }

    private static StringBuilder separate(StringBuilder json) {
        final char last = json.charAt(json.length() - 1);
        return last == '{' || last == '[' ? json : json.append(',');
    }
}
