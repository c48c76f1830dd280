package io.balsa.client.internal.port;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.balsa.client.internal.Cancellation;
import io.balsa.client.internal.Quota;
import io.balsa.client.internal.message.PollRounds;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.Result;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.shared.PortLook;
import org.jspecify.annotations.Nullable;

/**
 * Holds the queries of one group that wait for its service to complete their futures, each for one of its
 * {@link PollRounds}. A first look runs the service's function. Unless that has the answer at once, a second look
 * follows the answer: it runs after the command that completed the future, so its index is at least that command's.
 *
 * <p>The port's thread begins and sweeps the waits, and any thread may end one. Its end cancels the service's future.
 */
final class WaitingQueries implements ServedGroup.Waits {
    private static final long SWEEP_NS = 10_000_000;
    private static final Result CUT_OFF = Result.elsewhere("it is out of touch with a leader");
    private static final Result INTERRUPTED = Result.elsewhere("its member has stopped, or restores a snapshot");
    private static final Result CANCELLED = Result.elsewhere("its service has cancelled the wait");

    private final ServedGroup group;
    private final LocalMember<?> member;
    private final int maxWaiting;
    private final Set<Wait<?>> waits = Collections.synchronizedSet(new LinkedHashSet<>());
    /**
     * Counts the answers that await their second look, and the batches of events that await the port's thread. One
     * command may end all waits at once.
     */
    private final Quota answerBytes = new Quota(8 << 20);
    /** Completes at the next sweep, by which the port's thread has moved the answers into its bounded queues. */
    private final AtomicReference<CompletableFuture<Boolean>> nextSweep =
        new AtomicReference<>(new CompletableFuture<>());
    private long sweptNs;

    WaitingQueries(ServedGroup group, LocalMember<?> member, int maxWaiting) {
        this.group = group;
        this.member = member;
        this.maxWaiting = maxWaiting;
        sweptNs = group.nowNs();
    }

    /** Begins a round. Cancelling its result ends it. */
    <A> CompletableFuture<Result> begin(PortRequest request, Reading reading, QueryCodecs<?, A> codecs,
                                        Supplier<? extends CompletableFuture<? extends @Nullable A>> function) {
        if (group.vouchNs() == 0) {
            return completedFuture(CUT_OFF);
        }
        if (waits.size() >= maxWaiting) {
            return completedFuture(Result.overloaded(maxWaiting + " queries wait at its port, which is the limit;"
                + " let one query wait for all that concerns a client"));
        }
        return new Wait<>(request, codecs, function).begin(reading);
    }

    /** Encodes an answer that goes straight to the port's thread, or ends its round if there is no room. Any thread. */
    @SuppressWarnings("FutureReturnValueIgnored") // the future only frees the bytes
    Result encodeForPort(Supplier<Result> answer) {
        if (answerBytes.left() <= 0) {
            return PollRounds.NOTHING;
        }
        final Result encoded = answer.get();
        answerBytes.hold(encoded.body().length, nextSweep::get);
        return encoded;
    }

    @Override
    public void sweep() {
        if (answerBytes.held() > 0) {
            nextSweep.getAndSet(new CompletableFuture<>()).complete(true);
        }
        final long nowNs = group.nowNs();
        if (nowNs - sweptNs >= SWEEP_NS && !waits.isEmpty()) {
            sweptNs = nowNs;
            final boolean isCutOff = group.vouchNs() == 0;
            List.copyOf(waits).forEach(wait -> wait.endIfDue(isCutOff, nowNs));
        }
    }

    @Override
    public void endAll() {
        List.copyOf(waits).forEach(wait -> wait.end(INTERRUPTED));
    }

    /** One round of one query. */
    @SuppressWarnings("FutureReturnValueIgnored") // each action passes both kinds of outcome on to the result
    private final class Wait<A> implements PortLook<Result> {
        private final QueryCodecs<?, A> codecs;
        private final Supplier<? extends CompletableFuture<? extends @Nullable A>> function;
        private final long seenIndex;
        private final long endNs;
        private final CompletableFuture<Result> result = new CompletableFuture<>();
        private LongSupplier interruptions = () -> 0;
        private long interruptionsAtLook;
        /** The service's answer, encoded. The first look replaces it. */
        private CompletableFuture<Result> answer = new CompletableFuture<>();
        /** What the first look has found, once that is nothing. It publishes the fields above to the port's thread. */
        private volatile @Nullable Result nothing;

        Wait(PortRequest request, QueryCodecs<?, A> codecs,
             Supplier<? extends CompletableFuture<? extends @Nullable A>> function) {
            this.codecs = codecs;
            this.function = function;
            seenIndex = request.seenIndex();
            endNs = group.nowNs() + PollRounds.lengthNs(request.ticket().leftNs(), group.electionTimeout().toNanos());
        }

        CompletableFuture<Result> begin(Reading reading) {
            waits.add(this);
            result.whenComplete((ended, thrown) -> waits.remove(this));
            look(this, reading, this::onFirstLook);
            return result;
        }

        @Override
        public void watch(LongSupplier count) {
            interruptions = count;
        }

        /** Runs the service's function, between two commands. */
        @Override
        public Result get() {
            interruptionsAtLook = interruptions.getAsLong();
            return codecs.refusingFailure(() -> {
                final CompletableFuture<? extends @Nullable A> future =
                    Objects.requireNonNull(function.get(), "its function must return a future");
                if (future.isCancelled()) { // the client would ask in a loop
                    return Result.refused("query " + codecs.name() + " returned a cancelled future; the end of any"
                        + " wait cancels a shared future, so return a new one for each call");
                }
                Cancellation.passBack(future, result);
                answer = (future.isDone() ? future.handle(this::encode) : future.handle(this::encodeIfRoom))
                    .exceptionally(error -> codecs.refusal(error.getCause()));
                return answer.getNow(PollRounds.NOTHING);
            });
        }

        /** Ends the round if the answer has no room. The first look of the next round then finds it in the state. */
        private Result encodeIfRoom(@Nullable A value, @Nullable Throwable thrown) {
            if (thrown == null && answerBytes.left() <= 0) {
                return PollRounds.NOTHING;
            }
            final Result encoded = encode(value, thrown);
            answerBytes.hold(encoded.body().length, () -> result);
            return encoded;
        }

        private Result encode(@Nullable A value, @Nullable Throwable thrown) {
            if (thrown == null) {
                return codecs.answer(() -> value);
            }
            final Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            return cause instanceof CancellationException ? CANCELLED : codecs.refusal(cause);
        }

        private void onFirstLook(Result seen) {
            if (!PollRounds.isNothing(seen) || group.nowNs() - endNs >= 0) {
                end(seen);
                return;
            }
            nothing = seen;
            answer.thenAccept(encoded -> {
                if (!result.isDone()) {
                    look(() -> encoded, Reading.STALE, this::end);
                }
            });
        }

        private void look(Supplier<Result> atState, Reading reading, Consumer<Result> then) {
            final CompletableFuture<LookOutcome<Result>> look = member.look(atState, reading);
            Cancellation.passBack(look, result);
            look.whenComplete((outcome, thrown) -> {
                if (thrown == null) {
                    then.accept(QueryHandler.result(member, outcome, seenIndex));
                } else {
                    result.completeExceptionally(thrown);
                }
            });
        }

        void endIfDue(boolean isCutOff, long nowNs) {
            final Result seen = nothing;
            if (isCutOff) {
                end(CUT_OFF);
            } else if (seen != null && interruptions.getAsLong() != interruptionsAtLook) {
                end(INTERRUPTED);
            } else if (seen != null && nowNs - endNs >= 0 && !answer.isDone()) {
                end(seen);
            }
        }

        /** Frees the place first, since the client's next round needs it. */
        void end(Result ended) {
            waits.remove(this);
            result.complete(ended);
        }
    }
}
