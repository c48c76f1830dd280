package io.balsa.client.internal;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.internal.Failover;
import org.jspecify.annotations.Nullable;

/**
 * Sends a client's requests to one member after another until one is answered. It pins the first cluster id that it
 * hears, and keeps the highest index. It has no thread: its owner calls it from one thread at a time, and its futures
 * complete within those calls, never exceptionally.
 *
 * <p>A request is repeated after each election timeout of silence, so operations must tolerate duplicates.
 */
public final class Requester {
    /** Batches go beyond this: a stream has few, and a refusal would end it. */
    static final int MOST_CALLS = 1 << 16;
    /** So many attempts of one request may still be answered. */
    private static final int OPEN_ATTEMPTS = 32;
    /** A transfer prolongs one attempt by so many election timeouts at most. */
    private static final int MOST_WAITS = 100;
    /** A longer request may be late because the path is narrow. */
    private static final int SHORT_BYTES = 256 << 10;
    /** A port of the wrong group proves little, so the others get this many further turns, of up to three timeouts. */
    private static final int SILENCES_BESIDE_STRANGERS = 30;

    private final KnownPorts ports;
    private final String group;
    private final Wire wire;
    private final Timers timers;
    private final Set<Call> calls = new LinkedHashSet<>();
    private OptionalLong clusterId = OptionalLong.empty();
    private long seenIndex;
    private @Nullable String ended;

    /** Begins with at least one address, and sends nothing yet. */
    public Requester(List<Endpoint> addresses, String group, Wire wire, Timers timers) {
        ports = new KnownPorts(addresses);
        this.group = group;
        this.wire = wire;
        this.timers = timers;
    }

    /** Asks any member, the leader first. Cancelling the future ends the request. */
    public CompletableFuture<Response> ask(PortOperation operation, byte[] body, long timeoutNs) {
        return begin(new Call(operation, body, Optional.empty(), timeoutNs));
    }

    /** Asks this member alone. */
    public CompletableFuture<Response> askOnly(Endpoint member, PortOperation operation, byte[] body, long timeoutNs) {
        return begin(new Call(operation, body, Optional.of(member), timeoutNs));
    }

    /** Returns the id that is pinned; empty before the first answer. */
    public OptionalLong clusterId() {
        return clusterId;
    }

    /** Returns the ports that the client was given, and those that answers have named. */
    public List<Endpoint> ports() {
        return List.copyOf(ports.all());
    }

    /** Returns why no request is sent any more; empty before {@link #end}. */
    public Optional<String> ended() {
        return Optional.ofNullable(ended);
    }

    /** Ends all requests, and those that follow, for this reason. */
    public void end(String why) {
        if (ended == null) {
            ended = why;
            List.copyOf(calls).forEach(call -> call.finish(call.asked, Result.elsewhere(why)));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the action only tidies up
    private CompletableFuture<Response> begin(Call call) {
        if (ended != null) {
            call.finish(call.asked, Result.elsewhere(ended));
        } else if (call.body.length > Result.MAX_BODY) {
            call.finish(call.asked, Result.refused("a request of " + call.body.length + " bytes is too long: at most "
                + Result.MAX_BODY + " reach a port"));
        } else if (calls.size() >= MOST_CALLS && !call.operation.equals(PortOperation.SUBMIT)) {
            call.finish(call.asked, Result.refused(MOST_CALLS + " requests of this client are under way; wait for"
                + " their answers"));
        } else {
            calls.add(call);
            call.response.whenComplete((response, cancelled) -> call.release());
            call.attempt(timers.nowNs());
        }
        return call.response;
    }

    /** One request, until it has a result. */
    private final class Call {
        private final CompletableFuture<Response> response = new CompletableFuture<>();
        private final PortOperation operation;
        private final byte[] body;
        private final Optional<Endpoint> only;
        private final long startNs = timers.nowNs();
        private final long timeoutNs;
        private final Failover<Endpoint> failover;
        private final Queue<Runnable> attempts = new ArrayDeque<>(2);
        private final Set<Endpoint> unable = new HashSet<>();
        private final Timers.Timer timer = timers.newTimer(this::onDue);
        private Endpoint asked;
        private long askedNs;
        private int waits;
        /** The attempts since the last answer of any port. */
        private int unanswered;
        /** How often a port was silent and then another unable, since a member last said that it may serve later. */
        private int silences;
        private @Nullable Response lastRefusal;

        Call(PortOperation operation, byte[] body, Optional<Endpoint> only, long timeoutNs) {
            this.operation = operation;
            this.body = body;
            this.only = only;
            this.timeoutNs = Math.max(0, timeoutNs);
            asked = only.orElse(ports.preferred());
            failover = new Failover<>(this::candidates, asked, ports.electionTimeoutNs(), startNs);
        }

        private List<Endpoint> candidates() {
            return only.isPresent() ? List.of(asked) : ports.rotation(asked, timers.nowNs());
        }

        private void onDue() {
            final long nowNs = timers.nowNs();
            if (nowNs - startNs >= timeoutNs) {
                giveUp();
                return;
            }
            // The answer to a batch of commands is short, and its failover must not wait for other traffic.
            final boolean mayBeLong = body.length > SHORT_BYTES || !operation.equals(PortOperation.SUBMIT);
            if (mayBeLong && wire.isTransferring(asked) && ++waits <= MOST_WAITS) {
                failover.prolong(ports.electionTimeoutNs(), nowNs);
            }
            attempt(nowNs);
        }

        private void attempt(long nowNs) {
            failover.poll(nowNs).ifPresent(attempt -> send(attempt, nowNs));
            timer.setAfter(Math.min(failover.dueNs() - nowNs, timeoutNs - (nowNs - startNs)));
        }

        private void send(Failover.Attempt<Endpoint> attempt, long nowNs) {
            if (attempt.number() > 1 && only.isEmpty()) {
                ports.onLeft(asked, askedNs, attempt.member(), nowNs);
            }
            asked = attempt.member();
            askedNs = nowNs;
            waits = 0;
            unanswered++;
            if (attempts.size() == OPEN_ATTEMPTS) {
                attempts.remove().run();
            }
            final byte[] request = new PortRequest(operation.number(), group, clusterId, seenIndex, body).encode();
            attempts.add(wire.send(asked, request, answer -> onAnswer(attempt, answer)));
        }

        private void onAnswer(Failover.Attempt<Endpoint> attempt, byte[] bytes) {
            if (response.isDone()) {
                return;
            }
            final long nowNs = timers.nowNs();
            final Endpoint member = attempt.member();
            final PortAnswer answer = read(bytes);
            ports.onHeard(member, nowNs);
            final Optional<Endpoint> leader =
                answer.namesGroup() ? ports.onMember(member, answer, nowNs) : Optional.empty();
            final Result result = answer.result();
            silences += unanswered > 1 ? 1 : 0;
            unanswered = 0;
            switch (result.status()) {
                case DONE -> {
                    seenIndex = Math.max(seenIndex, result.index());
                    finish(member, result);
                }
                case REFUSED -> finish(member, Result.refused(member + " refuses: " + result.why()));
                case NOT_HERE, GONE -> {
                    unable.add(member);
                    if (lastRefusal == null || lastRefusal.result().status() != Result.Status.GONE) {
                        lastRefusal = new Response(member, result);
                    }
                    if (only.isPresent() || noneIsLeft(result.status())) {
                        giveUp();
                    } else {
                        goOn(attempt, Optional.empty(), nowNs);
                    }
                }
                case ELSEWHERE -> {
                    unable.remove(member);
                    silences = 0;
                    if (lastRefusal == null || lastRefusal.member().equals(member) || unable.isEmpty()) {
                        lastRefusal = new Response(member, result);
                    }
                    goOn(attempt, only.isPresent() ? Optional.empty() : leader, nowNs);
                }
            }
        }

        /** Counts turns instead of time, so that the client's own pause or lost network ends nothing. */
        private boolean noneIsLeft(Result.Status refusal) {
            return unable.containsAll(ports.all())
                || silences >= ports.all().size() + (refusal == Result.Status.GONE ? 0 : SILENCES_BESIDE_STRANGERS);
        }

        /** Turns whatever comes from outside the client's group into a refusal. */
        private PortAnswer read(byte[] bytes) {
            final PortAnswer answer;
            try {
                answer = PortAnswer.decode(bytes);
                MessageReader.require(answer.namesGroup() || answer.result().status() != Result.Status.DONE, "group");
            } catch (MalformedException e) {
                return PortAnswer.anonymous(Result.notHere(String.valueOf(e.getMessage())));
            }
            if (!answer.namesGroup()) {
                return answer;
            }
            if (clusterId.isEmpty()) {
                clusterId = OptionalLong.of(answer.clusterId());
            }
            // The request may have left before the id was pinned, so the port's own check is too little.
            return answer.clusterId() == clusterId.getAsLong() ? answer
                : PortAnswer.anonymous(Result.ofOtherCluster(group, answer.clusterId(), clusterId.getAsLong()));
        }

        private void goOn(Failover.Attempt<Endpoint> attempt, Optional<Endpoint> hint, long nowNs) {
            failover.onRefused(attempt, hint, nowNs);
            attempt(nowNs);
        }

        private void giveUp() {
            final Response refusal = lastRefusal;
            final String within = " within " + timeoutNs / 1_000_000 + " ms";
            if (refusal == null) {
                finish(asked, Result.elsewhere("no port of " + (only.isPresent() ? List.of(asked) : ports.all())
                    + " answered" + within + "; check that members serve there, and that they know this client's key"));
            } else if (refusal.result().status() != Result.Status.ELSEWHERE) {
                finish(refusal.member(), refusal.result());
            } else {
                finish(refusal.member(), Result.elsewhere("no member of " + group + " served the request" + within
                    + "; " + refusal.member() + " says: " + refusal.result().why()));
            }
        }

        private void finish(Endpoint member, Result result) {
            release();
            response.complete(new Response(member, result));
        }

        private void release() {
            calls.remove(this);
            timer.cancel();
            attempts.forEach(Runnable::run);
            attempts.clear();
        }
    }
}
