package io.balsa.mapreduce.wire;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.RequestHandler;
import io.balsa.aeron.RequestLink;
import io.balsa.cli.group.Group;
import io.balsa.cli.group.StatusAnswer;
import io.balsa.raft.spi.TransportException;

/**
 * A service of coordinators, asked over Aeron. Any thread may use it. Answers come on the link's thread, and word that
 * there is none on the thread with which the JDK keeps time.
 */
public final class RemoteCoordination implements Coordination, AutoCloseable {
    /** Longer than a coordinator lets a claim wait, shorter than anybody's patience with a dead one. */
    private static final long ATTEMPT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** What is answered later than this is news to nobody: it has been asked thirty times since. */
    private static final Duration LATEST = Duration.ofSeconds(30);

    private final KnownCoordinators known;
    private final Duration patience;
    private final RequestLink link;
    private volatile Endpoint leader;

    private RemoteCoordination(List<Endpoint> addresses, Duration patience, RequestLink link) {
        this.known = new KnownCoordinators(addresses);
        this.patience = patience;
        this.link = link;
        leader = addresses.get(0);
    }

    /**
     * Opens a link to ask over; says nothing to anybody yet.
     *
     * @param addresses {@code host:port} of all coordinators, or of some: the leader names the others
     * @param patience  how long to look for one that answers
     * @throws IllegalArgumentException when an address is none
     * @throws TransportException       when this machine cannot
     */
    public static RemoteCoordination open(List<String> addresses, Duration patience) {
        return open(addresses, patience, Optional.empty());
    }

    /** Opens a link as {@link #open(List, Duration)} does, with the service's cluster key if it has one. */
    public static RemoteCoordination open(List<String> addresses, Duration patience, Optional<ClusterKey> key) {
        final List<Endpoint> endpoints = addresses.stream().map(Endpoint::parse).toList();
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("name at least one coordinator, host:port");
        }
        final RequestLink link = RequestLink.open(bindFor(endpoints.get(0)), RequestLink.ANY_PORT,
            AeronConfig.defaultDirectoryBase(), key, RequestHandler.NONE);
        return new RemoteCoordination(endpoints, patience, link);
    }

    @Override
    public CompletableFuture<Answer> ask(Request request) {
        return askLeader(RequestCodec.encode(request), patience, AnswerCodec::decode,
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
        asking.attempt(1, leader);
        return asking.answer;
    }

    /** Returns the coordinators' group, to show or change its members. Each call takes the patience at most. */
    public Group group() {
        return new RemoteGroup(this, patience);
    }

    /** Asks the known coordinators, and all that they name, for their status. */
    public List<StatusAnswer> statuses(Duration timeout) throws InterruptedException {
        return new StatusPoll(link, timeout).of(known.all());
    }

    /** Returns where the leader is looked for now. */
    public List<Endpoint> addresses() {
        return known.all();
    }

    @Override
    public Duration patience() {
        return patience;
    }

    /** Asks all named coordinators at once for their {@link KeyReport}; empty for one that does not answer in time. */
    public Map<Endpoint, Optional<String>> keyReports() {
        final Map<Endpoint, CompletableFuture<String>> asked = new LinkedHashMap<>();
        known.given().forEach(address -> asked.put(address, KeyReport.ask(link, address, patience)));
        final Map<Endpoint, Optional<String>> reports = new LinkedHashMap<>();
        asked.forEach((address, report) -> reports.put(address,
            report.handle((line, failure) -> Optional.ofNullable(line)).join()));
        return reports;
    }

    @Override
    public void close() {
        link.close();
    }

    /** Who asks on this machine's loopback is answered there; else on any address. */
    private static String bindFor(Endpoint coordinator) {
        final String host = coordinator.host();
        return host.equals("localhost") || host.startsWith("127.") ? "127.0.0.1" : host.equals("::1") ? host
            : "0.0.0.0";
    }

    private static void later(long delayNs, Runnable what) {
        CompletableFuture.delayedExecutor(delayNs, TimeUnit.NANOSECONDS, Runnable::run).execute(what);
    }

    /**
     * One request, until it is answered or nobody has answered for too long. Where an answer is late the next one is
     * asked as well, and whichever answer comes first counts: over there a disk or a processor may be so busy that
     * every answer takes longer than an attempt, and whoever heard none of them would ask for ever. So an answer may be
     * that to an earlier copy, which has found things otherwise than a later one does: whoever is told that there is
     * nothing, or that something cannot be, asks again before relying on it where that matters.
     */
    private final class Asking<T> {
        private final byte[] request;
        private final long deadlineNs;
        private final Duration limit;
        private final Function<byte[], T> decode;
        private final Function<T, Optional<String>> redirect;
        private final CompletableFuture<T> answer = new CompletableFuture<>();
        /** Attempts begun. Each is followed by one: whoever counts on from its number begins it. */
        private final AtomicInteger attempts = new AtomicInteger();
        /** The last word of who leads that came when somebody else was asked already; null once that one was asked. */
        private final AtomicReference<Endpoint> told = new AtomicReference<>();
        private volatile boolean somebodyThere;

        Asking(byte[] request, Duration limit, Function<byte[], T> decode, Function<T, Optional<String>> redirect) {
            this.request = request;
            this.deadlineNs = System.nanoTime() + limit.toNanos();
            this.limit = limit;
            this.decode = decode;
            this.redirect = redirect;
        }

        /** Returns false where another attempt with this number was begun before. */
        boolean attempt(int number, Endpoint whom) {
            if (!begins(number)) {
                return false;
            }
            send(number, whom);
            return true;
        }

        private boolean begins(int number) {
            return !answer.isDone() && attempts.compareAndSet(number - 1, number);
        }

        /** Asks the next coordinator. A long message that is still on its way gets half the patience to arrive. */
        private void attemptElsewhere(int number, Endpoint last) {
            if (!answer.isDone() && link.isTransferring() && deadlineNs - System.nanoTime() > limit.toNanos() / 2) {
                later(PAUSE_NS, () -> attemptElsewhere(number, last));
            } else if (begins(number)) {
                final Endpoint leading = told.getAndSet(null);
                send(number, leading == null ? known.after(last) : leading);
            }
        }

        private void send(int number, Endpoint whom) {
            final long leftNs = deadlineNs - System.nanoTime();
            if (leftNs <= 0 && number > 1) {
                answer.completeExceptionally(new CoordinatorUnavailable(unavailable()));
                return;
            }
            leader = whom;
            final CompletableFuture<byte[]> question = link.ask(whom, request, LATEST);
            // What goes wrong is told through the answer.
            final CompletableFuture<?> unused =
                question.whenComplete((bytes, failure) -> hear(number, whom, bytes, failure));
            final CompletableFuture<?> unusedToo = answer.whenComplete((given, failure) -> question.cancel(false));
            later(Math.clamp(leftNs, 0, ATTEMPT_NS), () -> attemptElsewhere(number + 1, whom));
        }

        private void hear(int number, Endpoint whom, byte[] bytes, Throwable failure) {
            try {
                if (failure == null) {
                    onAnswer(number, whom, decode.apply(bytes));
                } else if (!(failure instanceof TimeoutException)) { // for that long ago another attempt was made
                    answer.completeExceptionally(new CoordinatorUnavailable(String.valueOf(failure.getMessage())));
                }
            } catch (RuntimeException e) {
                answer.completeExceptionally(e);
            }
        }

        private void onAnswer(int number, Endpoint whom, T given) {
            final Optional<String> elsewhere = redirect.apply(given);
            if (elsewhere.isPresent()) {
                final String hint = elsewhere.get();
                somebodyThere = true;
                final Endpoint next = hint.isEmpty() ? known.after(whom) : Endpoint.parse(hint);
                if (hint.isEmpty() || next.equals(whom)) {
                    later(PAUSE_NS, () -> attempt(number + 1, next));
                } else if (!attempt(number + 1, next)) {
                    told.set(next);
                }
            } else if (answer.complete(given)) {
                leader = whom;
                known.refresh(link, whom);
            }
        }

        private String unavailable() {
            final List<Endpoint> addresses = known.all();
            final String length = limit.toMillis() < 1_000 ? limit.toMillis() + " ms" : limit.toSeconds() + " s";
            return somebodyThere
                ? "none of the coordinators " + addresses + " leads, for " + length
                    + "; is a majority of them running, and can they reach each other?"
                : "no coordinator of " + addresses + " has answered for " + length
                    + "; is a majority of them running there, with the same cluster key?";
        }
    }
}
