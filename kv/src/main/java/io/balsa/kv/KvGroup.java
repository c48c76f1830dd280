package io.balsa.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

import io.balsa.admin.Json;
import io.balsa.admin.Newcomer;
import io.balsa.kv.client.CallException;
import io.balsa.kv.client.CallException.Fate;
import io.balsa.kv.client.GroupCalls;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.GroupWords;
import io.balsa.kv.resp.HostPort;
import io.balsa.node.GroupMembers;
import io.balsa.raft.Change;

/**
 * Changes the members and the leader of a running cluster, through any of its nodes. Each answer describes the
 * group as it is when the call ends. Every call may throw
 * {@link KvException}: {@link KvException.Refused} when nothing was changed, {@link KvException.Unknown} when a change
 * goes on and may be asked for again.
 */
public final class KvGroup {
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);

    private final List<HostPort> nodes;
    private final Credentials credentials;
    private final GroupCalls calls;

    private KvGroup(List<HostPort> nodes, Duration timeout, Credentials credentials) {
        this.nodes = nodes;
        this.credentials = credentials;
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

    /** Describes the cluster that these nodes belong to, with TLS or authentication. */
    public static KvGroup of(List<String> hostPorts, Duration timeout, Credentials credentials) {
        if (hostPorts.isEmpty()) {
            throw new IllegalArgumentException("no address of a node");
        }
        return new KvGroup(hostPorts.stream().map(HostPort::parse).toList(), timeout, credentials);
    }

    /** Returns the members as the leader knows them. */
    public GroupMembers list() {
        return ask(GroupWords.list(), false);
    }

    /** Transfers leadership to this member, or else to the best successor. */
    public GroupMembers handOver(OptionalInt to) {
        return ask(GroupWords.moveLeader(to), true);
    }

    /** Returns the users of this cluster, for an admin. */
    public KvUsers users() {
        return new KvUsers(calls);
    }

    /** Changes the members, and waits until that is complete. */
    public GroupMembers apply(Change change) {
        try {
            return ask(GroupWords.of(change), true);
        } catch (KvException.Unknown e) {
            throw absentNewcomer(change).map(words -> KvException.of(new CallException(Fate.UNKNOWN, words))).orElse(e);
        }
    }

    /** A change that waits for a newcomer runs out of time at a healthy leader, which is not to blame. */
    private Optional<String> absentNewcomer(Change change) {
        if (Thread.currentThread().isInterrupted()
            || !(change instanceof Change.Add || change instanceof Change.Replace)) {
            return Optional.empty();
        }
        try {
            return new KvGroup(nodes, SHORT_TIMEOUT, credentials).list().members().stream()
                .filter(member -> member.role() == GroupMembers.Role.JOINING).findFirst()
                .map(member -> "it is not complete, and may go on: node " + member.id() + " at " + member.address()
                    + (member.store().isEmpty() ? " does not answer; start it with --join"
                        : " has not caught up; repeat this to keep waiting")
                    + ", or run 'balsa member cancel'");
        } catch (KvException silent) {
            return Optional.empty();
        }
    }

    private GroupMembers ask(List<byte[]> words, boolean changes) {
        try {
            final byte[] json = calls.ask(words, changes, KvReply.Bulk.class).value();
            return Json.read(new String(json, UTF_8), GroupMembers.class);
        } catch (CallException e) {
            throw KvException.of(e);
        }
    }

    /**
     * Completes the options of a node that is new to this cluster: it is told where the members are, and its directory
     * is formatted as a newcomer's. Once it is started, {@link #apply} makes it a member.
     *
     * @param options  name in {@code members} where peers reach the new node
     * @param replaced whose place it is to take
     * @throws KvException.Refused when this cluster cannot take such a node
     */
    public KvNode.Options joining(KvNode.Options options, OptionalInt replaced) {
        final GroupMembers group = list();
        final Newcomer newcomer = new Newcomer(options.id(), options.members(), replaced);
        newcomer.refusal(group, nodes.getFirst().toString(), "balsa").ifPresent(reason -> {
            throw KvException.of(new CallException(Fate.REFUSED, reason));
        });
        return options.toBuilder().members(newcomer.placesIn(group)).joining(true)
            .clusterId(Long.parseUnsignedLong(group.clusterId(), 16)).durability(group.durability()).build();
    }
}
