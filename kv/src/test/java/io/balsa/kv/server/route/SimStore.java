package io.balsa.kv.server.route;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.KvReply.Code;
import io.balsa.kv.resp.AccessRequest;
import io.balsa.kv.resp.CallClock;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.resp.Request;
import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.server.route.Route.Result;
import io.balsa.kv.server.script.ScriptRoute;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.Scripts;
import io.balsa.raft.testkit.SimLab;
import io.balsa.raft.testkit.internal.SimNetwork;

/**
 * The store on simulated servers: the real state machine, sessions and all, on real nodes, reached by the real
 * {@link ScriptRoute}. Only sockets and threads are not there: a client's request and the reply to it travel as the
 * labs' network lets them, and a server answers each request for itself, as it does a connection that is never
 * forwarded.
 */
public final class SimStore implements AutoCloseable {
    private static final int MAX_DEAD_LINK_MS = 99;
    /** How often a call checks whether its server is still there. */
    private static final int LOOK_MS = 100;
    private static final int MAX_LOST_REQUEST_MS = 26;
    private static final long MILLISECOND = 1_000_000;

    private final SimLab<KvReply> lab;
    private final KvStateMachine[] machines;
    private final List<Set<RemoteCall>> underWay = new ArrayList<>();
    private final SimServer[] servers;
    private long calls;
    private long operations;

    /**
     * Makes the servers; they start within a millisecond of the first sleep.
     *
     * @param transcribed whether to keep what happens in words
     */
    public SimStore(SimLab.Options options, long seed, boolean transcribed) {
        machines = new KvStateMachine[options.servers()];
        servers = new SimServer[options.servers()];
        for (int server = 0; server < options.servers(); server++) {
            underWay.add(new LinkedHashSet<>());
        }
        lab = new SimLab<>(options, seed, this::machineOf, transcribed);
    }

    private StateMachine<KvReply> machineOf(int server) {
        machines[server] = new KvStateMachine();
        servers[server] = null;
        return machines[server];
    }

    public SimLab<?> lab() {
        return lab;
    }

    /** The engine's side, for scripts that go into it. */
    public SimLab<KvReply> engine() {
        return lab;
    }

    /** The store of the process that runs on this server. */
    public KvStateMachine machine(int server) {
        return machines[server];
    }

    private SimServer server(int server) {
        if (servers[server] == null) {
            final KvStateMachine machine = machines[server];
            servers[server] = new SimServer(lab, server, machine,
                () -> lab.isUp(server) && machine.equals(machines[server]));
        }
        return servers[server];
    }

    /** A client that can reach these servers; all, if none is named. */
    public SimClerk clerk(int... servers) {
        return new SimClerk(this, servers);
    }

    /** Ends a server's process without a word, and cuts its links to others. */
    public void crash(int server) {
        lab.crash(server);
        final List<RemoteCall> lost = List.copyOf(underWay.get(server));
        lost.forEach(call -> call.end(null, lab.random().nextInt(LOOK_MS) * MILLISECOND));
    }

    /** Starts a server again on its disk and joins it with those that are connected. */
    public void restart(int server) {
        crash(server);
        lab.restart(server);
        lab.connect(server);
    }

    /** Cuts the links between servers of different sides; clients reach both. */
    public void partition(boolean[] side) {
        for (int server = 0; server < side.length; server++) {
            for (int peer = 0; peer < server; peer++) {
                lab.link(server, peer, side[server] == side[peer]);
            }
        }
    }

    /** Joins all servers with each other. */
    public void heal() {
        partition(new boolean[lab.size()]);
    }

    /** Calls that clients made, also of servers that are not there. */
    public long calls() {
        return calls;
    }

    /** Operations of clients that have ended. */
    public long operations() {
        return operations;
    }

    void onOperation() {
        operations++;
    }

    @Override
    public void close() {
        lab.close();
    }

    /**
     * Sends a request to one server and waits for the reply.
     *
     * @return null: none has come, and whether the request got there is not known
     */
    KvReply call(SimClerk clerk, int server, Request request, long timeoutNs) {
        calls++;
        final RemoteCall call = new RemoteCall(clerk, server, request);
        call.send();
        call.ended.await(timeoutNs);
        return call.reply;
    }

    /** Sends writes that arrive as one round, and returns the replies up to the first that is missing. */
    List<KvReply> callAll(SimClerk clerk, int server, List<Request> writes, long timeoutNs) {
        calls++;
        final List<RemoteCall> round = writes.stream().map(write -> new RemoteCall(clerk, server, write)).toList();
        round.getFirst().behind = round.subList(1, round.size());
        round.getFirst().send();
        final List<KvReply> replies = new ArrayList<>();
        for (final RemoteCall call : round) {
            call.ended.await(timeoutNs);
            if (call.reply == null) {
                break;
            }
            replies.add(call.reply);
        }
        return replies;
    }

    /** Hands a request to a server's process at once, without a network. */
    public Asked ask(int server, Request request) {
        final Asked asked = new Asked(server, () -> {});
        asked.submit(request, false);
        return asked;
    }

    /** A request on its way to a server, and the reply on its way back. */
    private final class RemoteCall {
        private final SimClerk clerk;
        private final int server;
        private final Request request;
        private final Scripts.Gate ended = lab.scripts().gate();
        private List<RemoteCall> behind = List.of();
        private Asked asked;
        private KvReply reply;
        private boolean isEnding;

        private RemoteCall(SimClerk clerk, int server, Request request) {
            this.clerk = clerk;
            this.server = server;
            this.request = request;
        }

        private void send() {
            final long travel = lab.insides().network().drawRequest();
            if (!reachable()) {
                end(null, lab.random().nextLong(MAX_DEAD_LINK_MS * MILLISECOND + 1));
            } else if (travel == SimNetwork.Rule.LOST) {
                end(null, lab.random().nextLong(MAX_LOST_REQUEST_MS * MILLISECOND + 1));
            } else {
                lab.after(travel, this::arrive);
            }
        }

        private boolean reachable() {
            return lab.isUp(server) && clerk.reaches(server);
        }

        private void arrive() {
            if (!reachable()) {
                end(null, lab.random().nextLong(MAX_DEAD_LINK_MS * MILLISECOND + 1));
                return;
            }
            submit(false);
            behind.forEach(call -> call.submit(true));
        }

        private void submit(boolean follows) {
            underWay.get(server).add(this);
            asked = new Asked(server, this::answer);
            asked.submit(request, follows);
        }

        private void answer() {
            final long travel = lab.insides().network().drawReply();
            final boolean arrives = travel != SimNetwork.Rule.LOST && clerk.reaches(server);
            end(arrives ? asked.reply : null, arrives ? travel : 0);
        }

        /** Once: who dies after it has answered, has answered. */
        private void end(KvReply answer, long afterNs) {
            underWay.get(server).remove(this);
            if (!isEnding) {
                isEnding = true;
                lab.after(afterNs, () -> {
                    reply = answer;
                    ended.open();
                });
            }
        }
    }

    /** A request that a server's process has; answered at most once, not if that process ends. */
    public final class Asked {
        private final int server;
        private final Runnable onAnswer;
        private final Scripts.Gate answered = lab.scripts().gate();
        private Attempt attempt;
        private KvReply reply;

        private Asked(int server, Runnable onAnswer) {
            this.server = server;
            this.onAnswer = onAnswer;
        }

        /** The answer, waited for at most this long; null if there is none by then. */
        public KvReply await(long ms) {
            answered.await(ms * MILLISECOND);
            return reply;
        }

        private void submit(Request request, boolean follows) {
            attempt = switch (request) {
                case Request.InSession write -> server(server).submit(write, follows);
                case Request.Plain plain -> server(server).submit(plain.call());
                case Request.Immediate other -> throw new IllegalArgumentException("not for a replica: " + other);
                case Request.OfTransaction other -> throw new IllegalArgumentException("not for a replica: " + other);
                case Request.Keys other -> throw new IllegalArgumentException("not for a replica: " + other);
                case Request.Scan other -> throw new IllegalArgumentException("not for a replica: " + other);
                case Request.OfSnapshots other -> throw new IllegalArgumentException("not for a replica: " + other);
                case Request.OfGroup other -> throw new IllegalArgumentException("not for a replica: " + other);
                case AccessRequest other -> throw new IllegalArgumentException("not for a replica: " + other);
                case NodeRequest other -> throw new IllegalArgumentException("not for a replica: " + other);
                case Request.Control other -> throw new IllegalArgumentException("not for a replica: " + other);
                case Request.OfConnection other -> throw new IllegalArgumentException("not for a replica: " + other);
            };
            if (!attempt.wakeWhenDone(this::answer)) {
                answer();
            }
        }

        private void answer() {
            // complete by now: the deadline that has passed only says not to park
            reply = switch (attempt.await(CallClock.SYSTEM.nowNs())) {
                case Result.Answered answered -> answered.reply();
                case Result.Refused refused -> refused.failure().code() == Code.NOTLEADER
                    ? new KvReply.Failure(Code.NOTLEADER, leader()) : refused.failure();
                case Result.Lost lost -> new KvReply.Failure(Code.UNKNOWN, lost.why());
            };
            answered.open();
            onAnswer.run();
        }

        /** Whom this server believes to lead, as it tells clients. */
        private String leader() {
            final int leader = lab.status(server).map(RaftStatus::leaderId).orElse(Outcome.Rejected.NO_LEADER);
            return leader == Outcome.Rejected.NO_LEADER ? "?" : Integer.toString(leader);
        }
    }
}
