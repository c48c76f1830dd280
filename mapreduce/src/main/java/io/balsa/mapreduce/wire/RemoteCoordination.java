package io.balsa.mapreduce.wire;

import java.net.InetAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

import io.balsa.admin.Group;
import io.balsa.admin.StatusAnswer;
import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.client.shared.Failover;
import io.balsa.client.shared.HostAddresses;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.spi.RaftException;

/**
 * A service of coordinators, asked over Aeron. Any thread may use it. Answers come on the link's thread, and word that
 * there is none on the thread with which the JDK keeps time.
 */
public final class RemoteCoordination implements Coordination, AutoCloseable {
    /** The timeout of one attempt. It exceeds a coordinator's long poll for a task. */
    private static final long ATTEMPT_NS = TimeUnit.SECONDS.toNanos(1);
    /** A search takes a step after each attempt, so a gap of this length shows that the process stood still. */
    private static final long FROZEN_NS = 5 * ATTEMPT_NS;
    /** What is answered later than this is news to nobody: it has been asked thirty times since. */
    private static final Duration LATEST = Duration.ofSeconds(30);
    /** How long a question to all coordinators waits for the name server. */
    private static final Duration LOOK_UP = Duration.ofSeconds(2);
    /** A silence of this length deserves a warning: an election or a coordinator's start takes less. */
    private static final Duration OUTAGE = Duration.ofSeconds(5);

    private final KnownCoordinators known;
    private final Duration timeout;
    private final RequestLink link;
    private final ClusterLink clusterLink;
    private final AttemptTimer timer;
    private final Optional<String> keyAdvice;
    private final AtomicBoolean outageTold = new AtomicBoolean();
    private volatile Optional<Consumer<String>> outageListener = Optional.empty();
    private volatile long answeredNs;
    private volatile Endpoint leader;

    RemoteCoordination(KnownCoordinators known, Duration timeout, RequestLink link, AttemptTimer timer,
                       Optional<String> keyAdvice) {
        this.keyAdvice = keyAdvice;
        this.known = known;
        this.timeout = timeout;
        this.link = link;
        this.clusterLink = new ClusterLink(link, timer, known::isGiven);
        this.timer = timer;
        leader = known.given().getFirst();
        answeredNs = timer.nanoTime();
    }

    /**
     * Opens a link to ask over; says nothing to anybody yet. If all addresses lead to loopback it uses the
     * {@link AccountKey}, so that no other account can pose as the service.
     *
     * @param addresses {@code host:port} of all coordinators, or of some: the leader names the others. A name stands
     *                 for all its addresses
     * @param timeout  how long to look for one that answers
     * @throws IllegalArgumentException when an address is none
     * @throws RaftException            when this computer cannot, or the account can keep no key
     */
    public static RemoteCoordination open(List<String> addresses, Duration timeout) {
        return open(addresses, timeout, Optional.empty());
    }

    /** Opens a link as {@link #open(List, Duration)} does, with the service's cluster key if it has one. */
    public static RemoteCoordination open(List<String> addresses, Duration timeout, Optional<ClusterKey> key) {
        return open(addresses, timeout, key, AccountKey.ofThisProcess());
    }

    /** Opens a link as {@link #open(List, Duration, Optional)} does; {@code account} serves if there is no key. */
    public static RemoteCoordination open(List<String> addresses, Duration timeout, Optional<ClusterKey> key,
                                          AccountKey account) {
        final KnownCoordinators known = known(addresses);
        if (key.isEmpty()) {
            // The link keeps its key for good, so a slow name server is worth the wait.
            known.awaitAddresses(known.given(),
                Duration.ofMillis(Math.clamp(timeout.toMillis(), LOOK_UP.toMillis(), LATEST.toMillis())));
            if (known.areOnLoopback()) {
                return connect(known, timeout, Optional.of(account.forClient()), Optional.of(account.advice()));
            }
        }
        return connect(known, timeout, key, Optional.empty());
    }

    /** Opens a link as {@link #open(List, Duration)} does, but without any key: it trusts whoever answers. */
    public static RemoteCoordination openInsecure(List<String> addresses, Duration timeout) {
        return connect(known(addresses), timeout, Optional.empty(), Optional.empty());
    }

    private static KnownCoordinators known(List<String> addresses) {
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("name at least one coordinator, host:port");
        }
        final HostAddresses hosts = new HostAddresses(InetAddress::getAllByName,
            lookUp -> Thread.ofPlatform().daemon().name("mr-lookup").start(lookUp), System::nanoTime);
        return new KnownCoordinators(addresses.stream().map(Endpoint::parse).toList(), hosts);
    }

    private static RemoteCoordination connect(KnownCoordinators known, Duration timeout, Optional<ClusterKey> key,
                                              Optional<String> keyAdvice) {
        final RequestLink link = RequestLink.open(RequestLink.LOOPBACK, RequestLink.ANY_PORT,
            AeronConfig.defaultDirectoryBase(), key, RequestHandler.NONE);
        return new RemoteCoordination(known, timeout, link, AttemptTimer.SYSTEM, keyAdvice);
    }

    @Override
    public CompletableFuture<Answer> ask(Request request) {
        return askLeader(RequestCodec.encode(request), timeout, AnswerCodec::decode,
            answer -> answer instanceof Answer.NotLeader(String hint) ? Optional.of(hint) : Optional.empty());
    }

    /**
     * Finds the leader and asks it.
     *
     * @param redirect returns what a coordinator that does not lead says of the leader, which may be an empty text
     */
    <T> CompletableFuture<T> askLeader(byte[] request, Duration limit, Function<byte[], T> decode,
                                       Function<T, Optional<String>> redirect) {
        final Asking<T> asking = new Asking<>(request, limit, decode, redirect);
        asking.advance();
        return asking.answer;
    }

    /** Has {@code listener} told the likely cause, once in each outage, when no leader has answered for seconds. */
    public void onOutage(Consumer<String> listener) {
        outageListener = Optional.of(listener);
    }

    /** Returns the coordinators' group, to show or change its members. Each call takes the timeout at most. */
    public Group group() {
        return new RemoteGroup(this, timeout);
    }

    /** Asks the known coordinators, and all that they name, for their status. */
    public List<StatusAnswer> statuses(Duration limit) throws InterruptedException {
        final KnownCoordinators.Resolved addresses = known.awaitAddresses(known.all(), LOOK_UP);
        return new StatusPoll(link, limit, known, clusterLink.cluster()).of(addresses);
    }

    /** Returns where the leader is looked for now. */
    public List<Endpoint> addresses() {
        return known.all();
    }

    @Override
    public Duration timeout() {
        return timeout;
    }

    /** Asks all named coordinators at once for their {@link KeyReport}; empty for one that does not answer in time. */
    public Map<Endpoint, Optional<String>> keyReports() {
        final Map<Endpoint, CompletableFuture<String>> asked = new LinkedHashMap<>();
        final KnownCoordinators.Resolved addresses = known.awaitAddresses(known.given(), LOOK_UP);
        addresses.both().forEach(address -> asked.put(address, KeyReport.ask(link, address, timeout)));
        final Map<Endpoint, Optional<String>> reports = new LinkedHashMap<>();
        asked.forEach((address, report) -> {
            if (addresses.usual().contains(address)) {
                reports.put(address,
                    AnswerWait.join(report.handle((line, failure) -> Optional.ofNullable(line)), timeout));
            } else if (reports.containsValue(Optional.empty()) && report.state() == Future.State.SUCCESS) {
                reports.put(address, Optional.of(report.resultNow()));
            }
        });
        return reports;
    }

    /** Returns a sentence on the account's key, if that may explain why no coordinator answers. */
    public Optional<String> keyAdvice() {
        return keyAdvice;
    }

    @Override
    public void close() {
        link.close();
    }

    /**
     * Sends one request where its {@link Failover} says, until it is answered or its time is over. An answer may be
     * that to an earlier copy, which saw an older state: a caller that is told that there is nothing, or that something
     * cannot be, asks again before it relies on that.
     */
    private final class Asking<T> {
        private final byte[] request;
        private final Duration limit;
        private final Function<byte[], T> decode;
        private final Function<T, Optional<String>> redirect;
        private final CompletableFuture<T> answer = new CompletableFuture<>();
        /** Only a step sets the timer for the next. If a full heap cuts one short, at most an attempt is lost. */
        private final Runnable step = ThreadGuard.resuming(this::goOn, answer::completeExceptionally);
        /** Guarded by this object. */
        private final Failover<Endpoint> failover;
        private final Set<Endpoint> refusers = new HashSet<>();
        /** The leader that the last refusal named, unless that one has answered too. */
        private Optional<Endpoint> silentLeader = Optional.empty();
        /** The refusal of each address at which another cluster has answered. */
        private final Map<Endpoint, String> foreign = new LinkedHashMap<>();
        private int silentAttempts;
        private long steppedNs;
        private volatile long deadlineNs;
        private volatile Endpoint asked = leader;

        Asking(byte[] request, Duration limit, Function<byte[], T> decode, Function<T, Optional<String>> redirect) {
            final long nowNs = timer.nanoTime();
            this.request = request;
            this.deadlineNs = nowNs + limit.toNanos();
            steppedNs = nowNs;
            this.limit = limit;
            this.decode = decode;
            this.redirect = redirect;
            failover = new Failover<>(() -> known.candidates(silentAttempts), asked, ATTEMPT_NS, nowNs);
        }

        /** Begins the attempt that is due, and sets the timer for the next one. */
        void advance() {
            final long nowNs = timer.nanoTime();
            final Optional<Failover.Attempt<Endpoint>> attempt;
            final long dueNs;
            synchronized (this) {
                // A long message that is still on its way gets half the timeout to arrive.
                if (link.isTransferring() && deadlineNs - nowNs > limit.toNanos() / 2) {
                    failover.prolong(Failover.PAUSE_NS, nowNs);
                }
                attempt = failover.poll(nowNs);
                silentAttempts += attempt.isPresent() ? 1 : 0;
                dueNs = failover.dueNs();
            }
            attempt.ifPresent(this::send);
            timer.runAt(dueNs - deadlineNs < 0 ? dueNs : deadlineNs, () -> onTimer(dueNs));
        }

        private void onTimer(long dueNs) {
            if (isDueAt(dueNs)) { // otherwise a refusal has set another timer
                step.run();
            }
        }

        private synchronized boolean isDueAt(long dueNs) {
            return failover.dueNs() == dueNs;
        }

        /** Counts a freeze as one attempt: it tells nothing of the coordinators, and would end a worker for good. */
        private synchronized boolean isOutOfTime() {
            final long nowNs = timer.nanoTime();
            if (nowNs - steppedNs >= FROZEN_NS) {
                deadlineNs += nowNs - steppedNs - ATTEMPT_NS;
            }
            steppedNs = nowNs;
            return nowNs - deadlineNs >= 0;
        }

        private void goOn() {
            if (answer.isDone()) {
                return;
            }
            if (isOutOfTime()) {
                leader = known.nextStart();
                answer.completeExceptionally(new CoordinatorUnavailable(unavailable(limit)));
            } else {
                tellOfOutage();
                advance();
            }
        }

        private void tellOfOutage() {
            if (outageListener.isEmpty()) {
                return;
            }
            final long nowNs = timer.nanoTime();
            final long waitedNs = limit.toNanos() - (deadlineNs - nowNs); // without freezes of this process
            if (Math.min(waitedNs, nowNs - answeredNs) >= OUTAGE.toNanos() && outageTold.compareAndSet(false, true)) {
                outageListener.orElseThrow().accept(unavailable(OUTAGE));
            }
        }

        @SuppressWarnings("FutureReturnValueIgnored") // failures are told through the answer
        private void send(Failover.Attempt<Endpoint> attempt) {
            if (leader.equals(asked)) { // otherwise another search has moved on, and may have found the leader
                leader = attempt.member();
            }
            asked = attempt.member();
            final CompletableFuture<byte[]> question = clusterLink.ask(attempt.member(), request, LATEST);
            question.whenComplete((bytes, failure) -> hear(attempt, bytes, failure));
            answer.whenComplete((given, failure) -> question.cancel(false));
        }

        private void hear(Failover.Attempt<Endpoint> attempt, byte[] bytes, Throwable failure) {
            try {
                if (failure == null) {
                    onAnswer(attempt, decode.apply(bytes));
                } else if (failure instanceof OtherCluster) {
                    synchronized (this) {
                        foreign.put(attempt.member(), failure.getMessage());
                    }
                    onRefused(attempt, Optional.empty());
                } else if (!(failure instanceof TimeoutException)) { // for that long ago another attempt was made
                    answer.completeExceptionally(new CoordinatorUnavailable(String.valueOf(failure.getMessage())));
                }
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        }

        private void onAnswer(Failover.Attempt<Endpoint> attempt, T given) {
            final Optional<String> elsewhere = redirect.apply(given);
            if (elsewhere.isPresent()) {
                synchronized (this) {
                    foreign.remove(attempt.member());
                }
                final Optional<Endpoint> hint = elsewhere.filter(text -> !text.isEmpty()).map(Endpoint::parse);
                clusterLink.onNamed(attempt.member(), hint.stream().toList(), LATEST, () -> onRefused(attempt, hint));
                return;
            }
            answeredNs = timer.nanoTime();
            outageTold.set(false);
            if (answer.complete(given)) {
                leader = attempt.member();
                known.refresh(clusterLink, attempt.member());
            }
        }

        private void onRefused(Failover.Attempt<Endpoint> attempt, Optional<Endpoint> hint) {
            if (bringsForward(attempt, hint)) {
                step.run();
            }
        }

        /** Passes a refusal on, and returns whether the next attempt is due earlier for it. */
        private synchronized boolean bringsForward(Failover.Attempt<Endpoint> refused, Optional<Endpoint> hint) {
            final long dueNs = failover.dueNs();
            silentAttempts--;
            refusers.add(refused.member());
            silentLeader = hint.filter(named -> !refusers.contains(named));
            hint.ifPresent(known::onHint);
            failover.onRefused(refused, hint, timer.nanoTime());
            return failover.dueNs() != dueNs;
        }

        private synchronized String unavailable(Duration waited) {
            final List<Endpoint> addresses = known.all();
            final String length = waited.toMillis() < 1_000 ? waited.toMillis() + " ms" : waited.toSeconds() + " s";
            final Optional<String> obstacle = Stream.concat(foreign.values().stream(),
                known.candidates(0).stream().flatMap(each -> link.obstacle(each).stream())).findFirst();
            if (obstacle.isPresent()) {
                return "no leader of the coordinators has answered for " + length + "; " + obstacle.get();
            }
            if (silentLeader.isPresent()) {
                return "the coordinators " + addresses + " name a leader at " + silentLeader.get()
                    + ", which has not answered within " + length
                    + "; check that it runs, and that its --advertise or --listen address can be reached from here";
            }
            return failover.wasRefused()
                ? "none of the coordinators " + addresses + " leads, for " + length
                    + "; is a majority of them running, and can they reach each other? A new service needs them all"
                : "no coordinator of " + addresses + " has answered for " + length
                    + "; is a majority of them running there, with the same cluster key?"
                    + keyAdvice().map(" "::concat).orElse("");
        }
    }
}
