package io.balsa.kv.server.pubsub;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

import io.balsa.admin.NodeStatus;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.NodeRequest.PubSub;
import io.balsa.kv.resp.NodeRequest.PubSub.Question;
import io.balsa.kv.resp.RespConnection;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.forward.Upstream;
import io.balsa.kv.server.forward.Upstreams;
import io.balsa.kv.server.route.ReplyRoom;
import io.balsa.raft.Leadership;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.shared.Causes;

/**
 * Answers PUBSUB for this node, the leader and all members that the leader hears, or fails. It asks them one after the
 * other on direct connections, where a node of any version answers for itself alone. For any thread that may block.
 */
public final class Census {
    /** Bounds the requests under way, and so the connections that they take at each other node. */
    private static final int MAX_RUNNING = 8;
    /** A silent node is given up after this time, to see whether the leader still hears it. */
    private static final long ANSWER_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long PAUSE_MS = 50;
    private static final List<byte[]> STATUS = List.of("BALSA.STATUS".getBytes(UTF_8));

    private final Replica replica;
    private final Channels channels;
    private final Upstreams links;
    private final Semaphore running = new Semaphore(MAX_RUNNING, true);

    /** Creates a census that asks over {@code links}, which must act for this node and never for a client. */
    public Census(Replica replica, Channels channels, Upstreams links) {
        this.replica = replica;
        this.channels = channels;
        this.links = links;
    }

    /**
     * Returns the answer for all nodes, and asks {@code memory} for what each of them sends. It retries until
     * {@code deadlineNs}, a value of {@code System.nanoTime()}, and then answers UNAVAILABLE.
     */
    public KvReply answer(PubSub request, LongPredicate memory, long deadlineNs) {
        // Two nodes may have the same pattern, which counts once.
        final boolean needsNames = request.question() == Question.NUMPAT;
        final Count count =
            new Count(needsNames ? new PubSub(Question.PATTERNS, List.of()) : request, memory, deadlineNs);
        try {
            if (!running.tryAcquire(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return unavailable("earlier PUBSUB requests still wait for other nodes");
            }
            try {
                final KvReply reply = count.run();
                return needsNames && reply instanceof KvReply.Values(List<byte[]> names)
                    ? new KvReply.Int(names.size()) : reply;
            } finally {
                running.release();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return unavailable("this node is closing");
        }
    }

    private static KvReply unavailable(String cause) {
        return new KvReply.Failure(KvReply.Code.UNAVAILABLE,
            "the subscriptions at all nodes cannot be counted (" + cause + "); try again");
    }

    /** Collects the nodes' answers to one request, which asks for names or is NUMSUB. */
    private final class Count {
        private final PubSub request;
        private final LongPredicate memory;
        private final long deadlineNs;
        /** The items of the answer of each other member, by its id. A retry keeps them. */
        private final Map<Integer, List<KvReply>> answers = new HashMap<>();
        private boolean lacksMemory;

        Count(PubSub request, LongPredicate memory, long deadlineNs) {
            this.request = request;
            this.memory = memory;
            this.deadlineNs = deadlineNs;
        }

        KvReply run() throws InterruptedException {
            final KvReply own = channels.answer(request, memory);
            if (own instanceof KvReply.Failure) {
                return own;
            }
            while (true) {
                try {
                    askOthers();
                    return sum(own);
                } catch (IOException e) {
                    if (lacksMemory) {
                        return ReplyRoom.NO_ROOM;
                    }
                    if (deadlineNs - System.nanoTime() < TimeUnit.MILLISECONDS.toNanos(2 * PAUSE_MS)) {
                        return unavailable(e.getMessage());
                    }
                    Thread.sleep(PAUSE_MS);
                }
            }
        }

        /** Leaves in {@code answers} those of the leader and the members that it hears, except this node. */
        private void askOthers() throws IOException {
            final Leadership known = replica.leadership();
            final Map<Integer, String> heard = heardByLeader(known);
            heard.remove(known.nodeId());
            for (final Map.Entry<Integer, String> member : heard.entrySet()) {
                if (!answers.containsKey(member.getKey())) {
                    ask(member.getKey(), member.getValue());
                }
            }
            answers.keySet().retainAll(heard.keySet());
        }

        /** Returns the addresses of the leader and of those that it hears. Another leader answers the request too. */
        private Map<Integer, String> heardByLeader(Leadership known) throws IOException {
            if (!known.hasLeader()) {
                throw new IOException("no leader is known here");
            }
            final Map<Integer, String> heard = new HashMap<>(Map.of(known.leaderId(), known.address()));
            final boolean leads;
            if (known.leads()) {
                final RaftStatus status = replica.status();
                leads = status.role() == Role.LEADER;
                status.peers().stream().filter(RaftStatus.Peer::connected)
                    .forEach(peer -> heard.put(peer.nodeId(), peer.advertised()));
            } else {
                final NodeStatus status = ask(known.leaderId(), known.address());
                leads = status.leads();
                status.peers().stream().filter(NodeStatus.Peer::connected)
                    .forEach(peer -> heard.put(peer.id(), peer.resp()));
            }
            if (!leads) {
                throw new IOException("node " + known.leaderId() + " has ceased to lead");
            }
            return heard;
        }

        /** Puts the answer of member {@code id} into {@code answers}, and returns its status. */
        private NodeStatus ask(int id, String advertised) throws IOException {
            if (advertised.isEmpty()) {
                throw new IOException("the address of node " + id + " is not known yet");
            }
            if (System.nanoTime() - deadlineNs >= 0) {
                throw new IOException("no time was left to ask node " + id);
            }
            final HostPort address = HostPort.parse(advertised);
            final Upstream link = links.borrow(id, address, () -> true, answerByNs(), deadlineNs);
            try {
                final NodeStatus status = exchange(id, link.connection);
                links.giveBack(address, link);
                return status;
            } catch (IOException | RuntimeException e) { // not all that Gson throws for a wrong status is its own
                link.connection.close();
                links.forget(address);
                throw new IOException("node " + id + " at TCP " + address + ": " + Causes.of(e), e);
            }
        }

        /** Asks for the status too, so that two members with one address are not counted as the same node twice. */
        private NodeStatus exchange(int id, RespConnection connection) throws IOException {
            connection.send(STATUS);
            connection.send(words());
            connection.flush();
            if (!(connection.receive(answerByNs()) instanceof KvReply.Bulk(byte[] json)) || json == null) {
                throw new IOException("it does not tell its status now");
            }
            final NodeStatus status = NodeStatus.parse(new String(json, UTF_8));
            if (status.id() != id) {
                throw new IOException("node " + status.id() + " answers there; check --advertise");
            }
            final List<KvReply> items = new ArrayList<>();
            lacksMemory =
                !connection.receiveItems(answerByNs(), item -> memory.test(item.keptBytes()) && items.add(item));
            if (lacksMemory || !isAnswer(items)) {
                throw new IOException(!items.isEmpty() && items.getFirst() instanceof KvReply.Failure failure
                    ? failure.line() : "its reply cannot be used");
            }
            answers.put(id, items);
            return status;
        }

        private long answerByNs() {
            final long nowNs = System.nanoTime();
            return nowNs + Math.min(ANSWER_NS, deadlineNs - nowNs);
        }

        private List<byte[]> words() {
            final Stream<String> name = request.question() == Question.PATTERNS ? Stream.of("BALSA.PATTERNS")
                : Stream.of("PUBSUB", request.question().name());
            return Stream.concat(name, request.names().stream()).map(word -> word.getBytes(ISO_8859_1)).toList();
        }

        private boolean isAnswer(List<KvReply> items) {
            return request.question() == Question.NUMSUB
                ? items.size() == 2 * request.names().size() && counts(items).length == items.size() / 2
                : items.stream().allMatch(item -> item instanceof KvReply.Bulk(byte[] name) && name != null);
        }

        /** Adds {@code answers} to this node's {@code own}. */
        private KvReply sum(KvReply own) {
            if (request.question() != Question.NUMSUB) {
                final Set<byte[]> names = new TreeSet<>(Arrays::compare);
                names.addAll(((KvReply.Values) own).values());
                answers.values().stream().flatMap(Collection::stream)
                    .forEach(name -> names.add(((KvReply.Bulk) name).value()));
                return new KvReply.Values(List.copyOf(names));
            }
            final List<KvReply> pairs = new ArrayList<>(((KvReply.Many) own).items());
            for (final List<KvReply> answer : answers.values()) {
                final long[] counts = counts(answer);
                for (int i = 0; i < counts.length; i++) {
                    final long before = ((KvReply.Int) pairs.get(2 * i + 1)).value();
                    pairs.set(2 * i + 1, new KvReply.Int(before + counts[i]));
                }
            }
            return new KvReply.Many(KvReply.Shape.ARRAY, pairs);
        }

        private static long[] counts(List<KvReply> items) {
            return items.stream().filter(KvReply.Int.class::isInstance)
                .mapToLong(item -> ((KvReply.Int) item).value()).toArray();
        }
    }
}
