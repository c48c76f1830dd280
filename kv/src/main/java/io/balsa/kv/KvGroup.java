package io.balsa.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.balsa.kv.client.CallException;
import io.balsa.kv.client.CallException.Fate;
import io.balsa.kv.client.GroupCalls;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.GroupWords;
import io.balsa.kv.resp.HostPort;
import io.balsa.raft.Change;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Membership;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members and the leader of a running cluster, through any of its nodes. Each answer describes the
 * group as a JSON object, see {@code BALSA.MEMBER} in the package's description. Every call may throw
 * {@link KvException}: {@link KvException.Refused} when nothing was changed, {@link KvException.Unknown} when a change
 * goes on and may be asked for again.
 */
public final class KvGroup {
    private final List<HostPort> nodes;
    private final GroupCalls calls;

    private KvGroup(List<HostPort> nodes, Duration timeout, Credentials credentials) {
        this.nodes = nodes;
        this.calls = new GroupCalls(nodes, timeout, credentials.connector());
    }

    /**
     * The cluster that these nodes belong to.
     *
     * @param hostPorts client addresses; one is enough
     * @param timeout   how long each call may take
     * @throws IllegalArgumentException when there is no address or one cannot be understood
     */
    public static KvGroup of(List<String> hostPorts, Duration timeout) {
        return of(hostPorts, timeout, Credentials.NONE);
    }

    /** As {@link #of(List, Duration)}, with TLS or authentication. */
    public static KvGroup of(List<String> hostPorts, Duration timeout, Credentials credentials) {
        if (hostPorts.isEmpty()) {
            throw new IllegalArgumentException("no address of a node");
        }
        return new KvGroup(hostPorts.stream().map(HostPort::parse).toList(), timeout, credentials);
    }

    /** Returns the members as the leader knows them. */
    public String members() {
        return ask(GroupWords.list(), false);
    }

    /** Returns the users of this cluster, for an admin. */
    public KvUsers users() {
        return new KvUsers(calls);
    }

    /** Changes the members, and waits until that is complete. */
    public String change(Change change) {
        return ask(GroupWords.of(change), true);
    }

    /**
     * Transfers leadership.
     *
     * @param to empty for the one that has most of the log
     */
    public String moveLeader(OptionalInt to) {
        return ask(GroupWords.moveLeader(to), true);
    }

    private String ask(List<byte[]> words, boolean changes) {
        try {
            return new String(calls.ask(words, changes, KvReply.Bulk.class).value(), UTF_8);
        } catch (CallException e) {
            throw KvException.of(e);
        }
    }

    /**
     * Completes the options of a node that is new to this cluster: it is told where the members are, and its directory
     * is formatted as a newcomer's. Once it is started, {@link #change} makes it a member.
     *
     * @param options  name in {@code members} where peers reach the new node
     * @param replaced whose place it is to take
     * @throws KvException.Refused when this cluster cannot take such a node
     */
    public KvNode.Options joining(KvNode.Options options, OptionalInt replaced) {
        final JsonObject group = JsonParser.parseString(members()).getAsJsonObject();
        final SortedMap<Integer, JsonObject> members = new TreeMap<>();
        for (final JsonElement element : group.getAsJsonArray("members")) {
            members.put(element.getAsJsonObject().get("id").getAsInt(), element.getAsJsonObject());
        }
        final int id = options.id();
        refuseIf(group.get("level").getAsInt() < Membership.NEWEST_LEVEL, "the cluster of " + nodes.getFirst()
            + " takes no new members yet: when all its nodes run this program, run 'balsa member upgrade'");
        refuseIf(votes(members.get(id)), "node " + id + " is a member already: start it on its own directory, with "
            + "--rebuild where that is lost, or give the new node another id");
        refuseIf(replaced.isPresent() && !members.containsKey(replaced.getAsInt()),
            "node " + replaced.orElse(0) + " is no member and cannot be replaced: those are " + members.keySet());
        final SortedMap<Integer, String> places = new TreeMap<>();
        members.forEach((member, about) -> Optional.of(about.get("address").getAsString())
            .filter(address -> !address.isEmpty() && !address.equals(options.members().get(id)))
            .ifPresent(address -> places.put(member, address)));
        places.putAll(options.members());
        return options.toBuilder().members(places).joining(true)
            .clusterId(Long.parseUnsignedLong(group.get("clusterId").getAsString(), 16))
            .durability(Durability.valueOf(group.get("durability").getAsString().toUpperCase(Locale.ROOT))).build();
    }

    private static boolean votes(@Nullable JsonObject member) {
        return member != null && List.of("voter", "leaving").contains(member.get("role").getAsString());
    }

    private static void refuseIf(boolean is, String reason) {
        if (is) {
            throw KvException.of(new CallException(Fate.REFUSED, reason));
        }
    }
}
