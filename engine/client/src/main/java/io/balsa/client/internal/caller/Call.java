package io.balsa.client.internal.caller;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.LongConsumer;

import io.balsa.aeron.Endpoint;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.FirstFault;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.Result;
import io.balsa.client.shared.Failover;
import org.jspecify.annotations.Nullable;

/**
 * Takes one {@link Request} from its caller to its response. {@link Retries} times the {@link Copies}, and
 * {@link Refusals} and {@link BestAnswer} weigh the answers. For one thread at a time.
 *
 * <pre>
 *   state     waits for                     next state
 *   NEW       the client to admit it        QUEUED if it has a window, otherwise ASKING (begin)
 *   QUEUED    room in its window            ASKING (start)
 *                                           DONE, if its turn comes too late while the group serves others (shed)
 *                                           SHED, if its turn comes too late otherwise (shed)
 *   SHED      its timeout                   DONE (onTimeout)
 *   ASKING    an answer, or its next turn   DONE, after a result or a final refusal (onResult)
 *                                           HOLDING, if another port may have more replies (finishOrHold)
 *                                           SEARCHING, if no port is left to ask (onUnable)
 *   SEARCHING the {@link CandidateSearch}   ASKING, if that finds the group, otherwise DONE (resumeOrGiveUp)
 *                                           DONE or HOLDING, after a late result (onServed)
 *   HOLDING   a better answer               DONE (finishOrHold)
 *   DONE      nothing
 * </pre>
 *
 * <p>The timeout, a cancellation or the client's close ends a call in any state, and so does a tombstone unless the
 * call holds an answer. Only an asking call sends copies.
 *
 * <p>With assertions enabled, each change of state is checked against the table, and these hold after each event:
 * <ol>
 *   <li>The timer is set exactly until the call is done, so no call is forgotten.
 *   <li>A call has copies exactly while it is asking, searching or holding.
 *   <li>A queued or shed call has a window, and has had no effect.
 *   <li>{@code best} is set exactly while the call is holding, which only a request with replies does.
 *   <li>A port owes one answer at most.
 *   <li>A request for one member causes no keep-alives.
 *   <li>Each copy whose answer is owed counts as one that may have an effect.
 * </ol>
 */
final class Call implements QueryWindow.Query, Copies.Listener {
    private final CompletableFuture<Response> response = new CompletableFuture<>();
    private final CallContext context;
    private final Owner owner;
    private final Request request;
    private final LongConsumer onClusterId;
    private final Timers.Timer timer;
    /** Null for a request without a window. */
    private final QueryWindow.@Nullable Place place;
    private final Copies copies;
    private final Retries retries;
    private State state = State.NEW;
    /** Null until it is needed, which for most calls is never. */
    private @Nullable Refusals refusals;
    private @Nullable BestAnswer best;

    private enum State {
        NEW, QUEUED, SHED, ASKING, SEARCHING, HOLDING, DONE;

        boolean mayFollow(State earlier) {
            return switch (this) {
                case NEW -> false;
                case QUEUED -> earlier == NEW;
                case SHED -> earlier == QUEUED || earlier == SHED;
                case ASKING -> earlier == NEW || earlier == QUEUED || earlier == SEARCHING;
                case SEARCHING -> earlier == ASKING;
                case HOLDING -> earlier == ASKING || earlier == SEARCHING || earlier == HOLDING;
                case DONE -> earlier != DONE;
            };
        }
    }

    /** Keeps the calls of a client. */
    interface Owner extends BestAnswer.OtherCalls {
        boolean isClosed();

        FirstFault fault();

        /** Forgets a call that had begun and is now done. */
        void remove(Call call);

        /** Ends the calls under way, since this port has the tombstone of the client's group. */
        void onDeleted(Endpoint port, Result refusal);
    }

    Call(CallContext context, Owner owner, Request request, @Nullable QueryWindow window, LongConsumer onClusterId) {
        this.context = context;
        this.owner = owner;
        this.request = request;
        this.onClusterId = onClusterId;
        timer = context.timers().newTimer(this::onDue);
        place = window == null ? null
            : window.new Place(this, request.body().length, request.startNs(), request.timeoutNs());
        copies = new Copies(context, request, this);
        retries = new Retries(context, request, copies, place);
    }

    Request request() {
        return request;
    }

    CompletableFuture<Response> response() {
        return response;
    }

    /** Returns whether the answer may be queued behind a long message. */
    boolean mayBeQueued() {
        return copies.mayBeQueued();
    }

    /** Sends the request, or queues it for its window. */
    @SuppressWarnings("FutureReturnValueIgnored") // the action only tidies up
    void begin() {
        response.whenComplete((ended, cancelled) -> {
            try {
                release();
            } catch (Error e) {
                owner.fault().note(e);
            }
        });
        if (place == null) {
            start();
            return;
        }
        moveTo(State.QUEUED);
        if (place.enter()) {
            timer.setAfter(request.timeoutNs());
        }
        assert checkInvariants();
    }

    @Override
    public void start() {
        final long nowNs = context.timers().nowNs();
        moveTo(State.ASKING);
        retries.start(nowNs);
        ask(nowNs);
        assert checkInvariants();
    }

    /** Refuses a request that has had no turn. Where the group serves none, the call ends by its timeout. */
    @Override
    public void shed() {
        if (context.windows().servedNs() >= request.startNs()) {
            finish(refusals().crowdedOut(retries.asked()));
        } else {
            moveTo(State.SHED);
            context.windows().refusalSince(request.startNs()).ifPresent(refusal -> refusals().adopt(refusal));
        }
    }

    /** Ends the call for a reason of the client's own. */
    void abort(Result result, Kind kind) {
        finish(retries.asked(), result, kind);
    }

    void onDeleted(Endpoint port, Result refusal) {
        if (request.isForAnyMember() && state != State.HOLDING && state != State.DONE) {
            context.ports().prefer(port); // so that later calls end as soon
            finish(port, refusal, refusal.kind());
        }
    }

    void onSearchProgress() {
        if (state == State.SEARCHING) {
            timer.setAfter(0);
        }
    }

    /** Takes a port's close as its refusal of each copy there. */
    void onClosing(Endpoint port, Optional<Endpoint> next) {
        if (request.isForAnyMember()) {
            copies.leave(port, turn -> {
                retries.onRefused(turn, next, context.timers().nowNs());
                timer.setAfter(0);
            });
        }
        assert checkInvariants();
    }

    @Override
    public void onDoubt() {
        timer.setAfter(0);
        assert checkInvariants();
    }

    @Override
    public boolean onAnswer(Failover.Attempt<Endpoint> turn, byte[] bytes) {
        if (!response.isDone()) {
            read(turn, bytes, context.timers().nowNs());
            assert checkInvariants();
        }
        return response.state() == Future.State.SUCCESS && response.resultNow().isDone();
    }

    private void onDue() {
        final long nowNs = context.timers().nowNs();
        if (state == State.HOLDING) {
            finishOrHold(Objects.requireNonNull(best), nowNs);
        } else if (state == State.SEARCHING) {
            resumeOrGiveUp(nowNs);
        } else if (request.leftNs(nowNs) <= 0) {
            onTimeout(nowNs);
        } else {
            retries.allowForTransfer(nowNs);
            ask(nowNs);
        }
        assert checkInvariants();
    }

    private void onTimeout(long nowNs) {
        retries.onTimeout(nowNs);
        if (state != State.ASKING) {
            shed();
        } else if (place != null) {
            place.onTimedOut(nowNs);
        }
        if (!response.isDone()) {
            giveUp();
        }
    }

    private void ask(long nowNs) {
        assert state == State.ASKING : "only an asking call sends copies";
        timer.setAfter(Math.min(retries.sendIfDue(nowNs), request.leftNs(nowNs)));
    }

    /** Learns what an answer says of the group, which counts even where the call ignores the result. */
    private void read(Failover.Attempt<Endpoint> turn, byte[] bytes, long nowNs) {
        final Endpoint member = turn.member();
        final PortAnswer answer = context.envelopes().read(member, bytes, onClusterId);
        context.ports().onHeard(member, nowNs);
        final Optional<Endpoint> leader =
            answer.namesGroup() ? context.ports().onMember(member, answer, nowNs) : Optional.empty();
        final Result result = answer.result();
        if (result.status() != Result.Status.DONE && PortAnswer.provesNoEffect(bytes)) {
            copies.onNoEffect();
        }
        context.closeWatch().onAnswer(member, answer, nowNs);
        context.search().onAnswer(member, answer, nowNs);
        if (request.isForAnyMember() && context.envelopes().isOwnTombstone(answer)) {
            owner.onDeleted(member, result);
        } else if (state == State.ASKING) {
            onResult(turn, result, leader, nowNs);
        } else if (result.status() == Result.Status.DONE) {
            onServed(member, result, nowNs);
        }
    }

    private void onResult(Failover.Attempt<Endpoint> turn, Result result, Optional<Endpoint> leader, long nowNs) {
        final Endpoint member = turn.member();
        final boolean followsSilence = retries.onAnswer();
        if (place != null) {
            context.windows().onAnswer(place, member, result, nowNs);
        }
        switch (result.status()) {
            case DONE -> onServed(member, result, nowNs);
            case REFUSED -> finish(member,
                Result.refused(member + " refuses for group " + context.envelopes().group() + ": " + result.why()),
                result.kind());
            case NOT_HERE, GONE -> onUnable(turn, result, followsSilence, nowNs);
            case ELSEWHERE -> onElsewhere(turn, result, leader, nowNs);
        }
    }

    private void onUnable(Failover.Attempt<Endpoint> turn, Result result, boolean followsSilence, long nowNs) {
        refusals().onUnable(turn.member(), result, followsSilence);
        if (refusals().isFinal(result.status())) {
            if (request.isForAnyMember() && result.status() == Result.Status.NOT_HERE) {
                context.search().begin(nowNs);
                moveTo(State.SEARCHING);
                resumeOrGiveUp(nowNs);
            } else {
                onFinalRefusal(nowNs);
            }
        } else {
            retries.onRefused(turn, Optional.empty(), nowNs);
            ask(nowNs);
        }
    }

    private void resumeOrGiveUp(long nowNs) {
        final long leftNs = request.leftNs(nowNs);
        if (leftNs > 0 && !refusals().isFinal(Result.Status.NOT_HERE)) {
            moveTo(State.ASKING);
            retries.onFound(nowNs);
            ask(nowNs);
        } else if (leftNs > 0 && context.search().isWorthWaiting(request)) {
            timer.setAfter(leftNs);
        } else {
            onFinalRefusal(nowNs);
        }
    }

    private void onFinalRefusal(long nowNs) {
        if (place != null) {
            context.windows().onFinalAnswer(place, nowNs);
        }
        giveUp();
    }

    private void onElsewhere(Failover.Attempt<Endpoint> turn, Result result, Optional<Endpoint> leader, long nowNs) {
        final Endpoint member = turn.member();
        refusals().onElsewhere(member, result);
        final boolean isTooLate = result.isOverloaded() && retries.pauseForOverload(nowNs) >= request.leftNs(nowNs);
        if (isTooLate && !copies.isAnswerOwed()) {
            giveUp();
        } else {
            retries.onRefused(turn, result.isClosing() ? context.ports().onClosing(member, nowNs) : leader, nowNs);
            ask(nowNs);
        }
    }

    private void onServed(Endpoint member, Result result, long nowNs) {
        context.envelopes().onSeen(result.index());
        if (!request.policy().hasReplies()) {
            finish(member, result, result.kind());
        } else if (best == null) {
            finishOrHold(new BestAnswer(context, request, copies, new Response(member, result), nowNs), nowNs);
        } else {
            best.offer(new Response(member, result));
            finishOrHold(best, nowNs);
        }
    }

    private void finishOrHold(BestAnswer answer, long nowNs) {
        if (answer.isWorthWaiting(owner, nowNs)) {
            moveTo(State.HOLDING);
            best = answer;
            timer.setAfter(Math.min(context.transferCheckNs(), request.leftNs(nowNs)));
        } else {
            final Response done = answer.get();
            finish(done.member(), done.result(), done.kind());
        }
    }

    private Refusals refusals() {
        if (refusals == null) {
            refusals = new Refusals(context, request, copies);
        }
        return refusals;
    }

    private void giveUp() {
        finish(refusals().failure(retries.asked()));
    }

    private void finish(Endpoint member, Result result, Kind kind) {
        finish(new Response(member, result, kind, copies.mayHaveEffect()));
    }

    /** Releases first, since the caller's dependent actions may begin calls that need the room. */
    private void finish(Response ended) {
        release();
        response.complete(ended);
    }

    private void release() {
        if (state == State.DONE) {
            return;
        }
        final boolean hasBegun = state != State.NEW;
        moveTo(State.DONE);
        best = null;
        if (hasBegun) {
            owner.remove(this);
            timer.cancel();
            copies.release(owner.isClosed() && request.policy().outlivesClient());
            if (place != null) {
                place.leave();
            }
        }
        assert checkInvariants();
    }

    private void moveTo(State next) {
        assert next.mayFollow(state) : "a call cannot go from " + state + " to " + next;
        state = next;
    }

    /** Asserts the invariants. Returns true, so that the call can stand in an assertion. */
    private boolean checkInvariants() {
        final boolean isWaiting = state == State.QUEUED || state == State.SHED;
        final boolean isSent = state == State.ASKING || state == State.SEARCHING || state == State.HOLDING;
        assert timer.isSet() == (state != State.DONE) : "the timer is set exactly until the call is done";
        assert copies.isEmpty() != isSent : "a call has copies exactly while it is asking, searching or holding";
        assert !isWaiting || (place != null && !copies.mayHaveEffect()) : "a call waits in a window, and unsent";
        assert (best != null) == (state == State.HOLDING) : "a call keeps an answer exactly while it is holding";
        assert best == null || request.policy().hasReplies() : "only replies are worth waiting for";
        return copies.checkInvariants();
    }
}
