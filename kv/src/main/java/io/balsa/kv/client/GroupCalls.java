package io.balsa.kv.client;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.balsa.kv.client.CallException.Fate;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.NotLeaderException;
import io.balsa.kv.resp.RespConnection;

/**
 * Asks the leader of a group about its members, whichever node is known. What is asked for names an end, so it is asked
 * for again until it is reached or refused.
 */
public final class GroupCalls {
    /** A node answers within its request deadline, or says that it is not done. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long CONNECT_NS = TimeUnit.SECONDS.toNanos(1);
    /** A group that has no leader for so long will hardly have one soon. */
    private static final long LEADERLESS_NS = TimeUnit.SECONDS.toNanos(15);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final List<HostPort> nodes;
    private final Duration timeout;
    private final Connector connector;

    public GroupCalls(List<HostPort> nodes, Duration timeout, Connector connector) {
        this.nodes = nodes;
        this.timeout = timeout;
        this.connector = connector;
    }

    /**
     * Returns what the leader answers.
     *
     * @param changes whether it matters that an attempt without an answer may have been taken
     * @throws CallException when it refuses, or none answers in time
     */
    public <T extends KvReply> T ask(List<byte[]> words, boolean changes, Class<T> expected) {
        return new Question(words, changes).answer(expected);
    }

    /** One request on its way from node to node. */
    private final class Question {
        private final List<byte[]> words;
        private final boolean changes;
        private final long deadlineNs = System.nanoTime() + timeout.toNanos();
        private long giveUpNs = Math.min(deadlineNs, System.nanoTime() + LEADERLESS_NS);
        private final Denials denials = new Denials();
        private int next;
        private HostPort leader;
        private boolean mayBeTaken;
        private String trouble = "no time was left";

        private Question(List<byte[]> words, boolean changes) {
            this.words = words;
            this.changes = changes;
        }

        private <T extends KvReply> T answer(Class<T> expected) {
            while (System.nanoTime() - giveUpNs < 0 && !Thread.currentThread().isInterrupted()) {
                final HostPort node = leader != null ? leader : nodes.get(next);
                leader = null;
                final KvReply reply = ask(node);
                if (expected.isInstance(reply) && !reply.equals(KvReply.Bulk.ABSENT)) {
                    return expected.cast(reply);
                }
                if (reply instanceof KvReply.Failure failure) {
                    heed(node, failure);
                }
                if (leader == null) {
                    next = (next + 1) % nodes.size();
                    LockSupport.parkNanos(PAUSE_NS);
                }
            }
            trouble += denials.aboutTheLeader();
            throw mayBeTaken
                ? new CallException(Fate.UNKNOWN, "it is not complete, and may go on: " + trouble)
                : new CallException(Fate.UNAVAILABLE, (changes ? "nothing was changed: " : "") + trouble);
        }

        /** @return null where there is none */
        private KvReply ask(HostPort node) {
            boolean sent = false;
            final long nowNs = System.nanoTime();
            try (RespConnection connection = connector.openAtLeader(node, Math.min(deadlineNs, nowNs + CONNECT_NS),
                Math.min(deadlineNs, nowNs + PATIENCE_NS))) {
                connection.send(words);
                sent = true;
                connection.flush();
                return connection.receive(Math.min(deadlineNs, nowNs + PATIENCE_NS));
            } catch (NotLeaderException e) {
                return e.reply();
            } catch (IOException e) {
                if (denials.isFinal(node, e, nodes)) {
                    throw denied(node + ": " + e.getMessage());
                }
                mayBeTaken |= sent && changes;
                trouble = node + " does not answer (" + ClientCalls.reason(e) + ")";
                return null;
            }
        }

        private CallException denied(String why) {
            return mayBeTaken ? new CallException(Fate.UNKNOWN, "it may have been done, and now: " + why)
                : new CallException(Fate.REFUSED, why);
        }

        private void heed(HostPort node, KvReply.Failure failure) {
            denials.answered(node);
            switch (failure.code()) {
                case NOTLEADER -> {
                    denials.leaderIs(failure.message());
                    trouble = node + " does not lead, and knows no leader";
                    if (!failure.message().equals("?")) {
                        leader = HostPort.parse(failure.message());
                        trouble = node + " takes " + leader + " for the leader";
                        LockSupport.parkNanos(PAUSE_NS); // two that name each other will agree soon
                    }
                }
                case UNKNOWN -> {
                    mayBeTaken = changes;
                    trouble = node + ": " + failure.message();
                    leader = node;
                    giveUpNs = Math.min(deadlineNs, System.nanoTime() + LEADERLESS_NS);
                }
                case UNAVAILABLE, OVERLOADED -> trouble = node + ": " + failure.message();
                case NOAUTH, NOPERM -> throw denied(node + ": " + Denials.explained(failure));
                default -> throw new CallException(Fate.REFUSED, failure.message().startsWith("unknown command")
                    ? node + " runs an older program, which knows no such request: start the newest one on all nodes"
                    : failure.message());
            }
        }
    }
}
