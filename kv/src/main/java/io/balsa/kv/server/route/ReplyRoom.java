package io.balsa.kv.server.route;

import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.ReadBudget;
import io.balsa.kv.server.net.ClientBudget;
import io.balsa.kv.server.route.Route.Result;

/**
 * Reserves memory for the replies of one connection in the member's budget. A reply counts with all its bytes, even
 * those that it shares with the state, since it keeps them alive when the state changes. Only the thread that has the
 * connection calls this class, but the callback of {@code watch} may run on any thread.
 *
 * <p>A read reserves while it builds its reply, a logged command before it is proposed, and a forwarded call before its
 * reply is received. If the budget is used up, each waits, or fails if its thread must not block. A reply that exceeds
 * its reservation overdraws the budget.
 */
public final class ReplyRoom {
    /** A read that has to wait for memory reserves for a reply of at least this size before it runs again. */
    private static final long MIN_RETRY_BYTES = 256 << 10;
    /** After a lack of memory, the next attempt reserves this many times as much, which bounds the wasted work. */
    private static final int GROWTH = 4;
    /** A reply of up to the budget divided by this number need not queue behind longer ones. */
    private static final int PASSING_PART = 16;
    public static final KvReply.Failure NO_ROOM = new KvReply.Failure(KvReply.Code.OVERLOADED,
        "too many large replies wait for their readers at this node; not executed");

    private final ClientBudget.Account account;
    /** Tells whether the calling thread may block for memory. */
    private final BooleanSupplier mayWait;
    /** A longer reply counts as this long, so that any one fits and requests still have room. */
    private final long maxBytes;
    private final LongPredicate grant = this::grant;
    /** The bytes reserved for the reply that is written next. */
    private long held;
    /** The bytes reserved for later replies of logged commands. The monitor guards it and {@code arrived}. */
    private long heldBehind;
    /** The bytes of the watched replies that have arrived and are not yet handed out. */
    private long arrived;
    /**
     * Whether {@code tryReserveReplies} was called since the last {@code releaseReplies}, which otherwise does nothing.
     */
    private boolean isReserving;
    /**
     * The bytes that the running read has asked for. After the run it is the reply's size, or {@code GROWTH} times
     * those bytes if the read was refused memory.
     */
    private long asked;
    /** Whether the running read's latest call of {@code grant} failed. */
    private boolean wasRefused;
    /** Whether {@code runOrWait} has reached its turn among the connections that wait for memory. */
    private boolean hasTurn;

    public ReplyRoom(ClientBudget.Account account, BooleanSupplier mayWait) {
        this.account = account;
        this.mayWait = mayWait;
        maxBytes = account.total() / 4 * 3;
    }

    /**
     * Calls {@link #releaseReplies}, then runs {@code read} within the budget. Returns its result, or a refusal for
     * lack of memory.
     *
     * @param read asks its argument for memory as it goes. It may run again, and must hold no view between runs
     */
    Result build(Function<LongPredicate, Result> read) {
        releaseReplies(); // logged commands precede the reads of their batch
        return runOrWait(read);
    }

    /** Runs {@code builder} within the budget, as {@link #build} does, and returns its reply or {@link #NO_ROOM}. */
    public KvReply reply(Function<LongPredicate, KvReply> builder) {
        return build(memory -> new Result.Answered(builder.apply(memory))) instanceof Result.Answered(KvReply reply)
            ? reply : NO_ROOM;
    }

    /**
     * Runs {@code read}, and returns its result with the reply's memory reserved in {@code held}. If memory is lacking,
     * a thread that must not block gets a {@code NO_ROOM} refusal that may be retried. Any other thread queues for
     * memory and repeats the read until it fits; if the wait fails, the refusal is final.
     */
    private Result runOrWait(Function<LongPredicate, Result> read) {
        Result result = runOnce(read);
        if (result != null || !mayWait.getAsBoolean()) {
            return result != null ? result : new Result.Refused(NO_ROOM, true);
        }
        final long sinceNs = System.nanoTime();
        hasTurn = account.awaitTurn();
        try {
            while (hasTurn && result == null) {
                final long wanted = chargeFor(Math.max(MIN_RETRY_BYTES, asked));
                if (!account.await(wanted, sinceNs)) {
                    break;
                }
                held = wanted;
                result = runOnce(read);
            }
        } finally {
            if (hasTurn) {
                account.endTurn(result != null);
            }
            hasTurn = false;
        }
        return result != null ? result : new Result.Refused(NO_ROOM, false);
    }

    /**
     * Runs {@code read} once, resizes {@code held} to fit its reply, and returns its result. If memory was lacking,
     * releases {@code held} and returns null; {@code asked} is then what the next attempt needs.
     */
    private Result runOnce(Function<LongPredicate, Result> read) {
        asked = 0;
        wasRefused = false;
        final Result result = read.apply(grant);
        asked = wasRefused ? GROWTH * asked : result instanceof Result.Answered(KvReply reply) ? reply.keptBytes() : 0;
        if (!wasRefused && resize(asked)) {
            return result;
        }
        resize(0);
        return null;
    }

    /**
     * Adds {@code bytes} to {@code asked}, grows {@code held} to cover the sum, and tells whether it succeeded. It
     * records the outcome in {@code wasRefused}, and does not block.
     */
    private boolean grant(long bytes) {
        asked += bytes;
        wasRefused = chargeFor(asked) > held && !resize(asked);
        return !wasRefused;
    }

    /**
     * Grows or shrinks {@code held} to fit a reply of {@code bytes}, without blocking. Returns false if it cannot grow.
     * A long reply also cannot grow while others wait for memory, unless it has the turn; see {@code PASSING_PART}.
     */
    private boolean resize(long bytes) {
        final long wanted = chargeFor(bytes);
        if (wanted <= held) {
            account.releaseReply(held - wanted);
        } else if ((!hasTurn && wanted > account.total() / PASSING_PART && account.isAwaited())
            || !account.reserveReply(wanted - held, hasTurn)) {
            return false;
        }
        held = wanted;
        return true;
    }

    /**
     * Returns the charge for a reply of {@code bytes}: 0 up to {@code ReadBudget.SMALL_BYTES}, or else 1.5 times
     * {@code bytes}, up to {@code maxBytes}. Short values in nested arrays take that much more than
     * {@link KvReply#keptBytes} says.
     */
    private long chargeFor(long bytes) {
        return bytes <= ReadBudget.SMALL_BYTES ? 0 : Math.min(bytes + bytes / 2, maxBytes);
    }

    /**
     * Reserves memory for a next reply of {@code bytes}, blocking if this thread may. Tells whether it succeeded. The
     * reservation replaces {@code held}, which is released before any wait.
     */
    private boolean reserveOrWait(long bytes) {
        if (resize(bytes)) {
            return true;
        }
        if (!mayWait.getAsBoolean()) {
            return false;
        }
        resize(0);
        final long sinceNs = System.nanoTime();
        if (account.awaitTurn()) {
            held = account.await(chargeFor(bytes), sinceNs) ? chargeFor(bytes) : 0;
            account.endTurn(held > 0);
        }
        return held > 0;
    }

    /**
     * Reserves memory for a reply that the leader has begun to send, and tells whether it succeeded. It may block or
     * fail only while nothing is held for that reply. After that it overdraws the budget, as {@link #cover} does.
     * {@code bytes} is the size of the whole reply, rather than an increment.
     */
    public boolean receive(long bytes) {
        if (held == 0) {
            return reserveOrWait(bytes);
        }
        cover(bytes); // two connections with partial replies must not wait for each other
        return true;
    }

    /**
     * Reserves memory for {@code bytes} of replies to logged commands, and tells whether it succeeded. It waits for
     * memory if this thread may block. The reservation includes the reply of {@code dryRun}, and is added to
     * {@code heldBehind}.
     *
     * @param dryRun builds one further reply without changing the state, to measure it; or null
     */
    public boolean tryReserveReplies(long bytes, Function<LongPredicate, KvReply> dryRun) {
        isReserving = true;
        if (dryRun != null
            && runOrWait(memory -> new Result.Answered(dryRun.apply(memory))) instanceof Result.Refused) {
            return false;
        }
        if (!reserveOrWait(bytes + (dryRun == null ? 0 : asked))) {
            return false;
        }
        if (held > 0) {
            moveBehind();
        }
        return true;
    }

    /** Moves the reservation in {@code held} to {@code heldBehind}. */
    private synchronized void moveBehind() {
        heldBehind += held;
        held = 0;
    }

    /**
     * Charges the reply of {@code slot} as soon as {@code call} completes, since the reply may be longer than expected.
     */
    public void watch(Slot slot, ReplicaCall call) {
        slot.isWatched = true;
        final Runnable count = () -> {
            final long more = arrive(slot, Math.min(call.replyBytes(), maxBytes));
            if (more > 0) {
                account.overdraw(more);
            }
        };
        if (!call.wakeWhenDone(count)) {
            count.run();
        }
    }

    /**
     * Records the arrival of a reply once, and returns the bytes that exceed the reservation. It adds them to
     * {@code heldBehind}, and the caller must charge them. The result is 0 while the arrived replies total at most
     * {@code ReadBudget.SMALL_BYTES}. Any thread may call it.
     */
    private synchronized long arrive(Slot slot, long bytes) {
        if (slot.arrivedBytes != 0) {
            return 0;
        }
        slot.arrivedBytes = bytes;
        arrived += bytes;
        final long more = arrived <= ReadBudget.SMALL_BYTES ? 0 : Math.max(0, arrived - heldBehind);
        heldBehind += more;
        return more;
    }

    /**
     * Ends the {@link #watch} of {@code slot}, whose reply is about to be written. The reply's bytes leave
     * {@code arrived}, but stay reserved in {@code heldBehind}.
     */
    public synchronized void unwatch(Slot slot) {
        arrived -= slot.arrivedBytes;
        slot.arrivedBytes = -1;
    }

    /** Gives back what is left of the memory for logged commands, once all are answered. */
    public void releaseReplies() {
        if (isReserving) {
            isReserving = false;
            account.releaseReply(takeFromBehind(Long.MAX_VALUE));
        }
    }

    /**
     * Takes up to {@code limit} bytes that no arrived reply needs out of {@code heldBehind}, and returns the amount.
     */
    private synchronized long takeFromBehind(long limit) {
        final long taken = Math.clamp(heldBehind - arrived, 0, limit);
        heldBehind -= taken;
        return taken;
    }

    /**
     * Grows {@code held} to fit the reply of {@code bytes} that is written next, and never shrinks it. It uses the
     * spare part of {@code heldBehind} first, and charges the rest even if that overdraws the budget. Does not block.
     */
    public void cover(long bytes) {
        final long wanted = chargeFor(bytes);
        if (wanted > held) {
            account.overdraw(wanted - held - takeFromBehind(wanted - held));
            held = wanted;
        }
    }

    /** Evicts stalled clients if the budget is overdrawn. The socket calls this while its own client is stalled. */
    public void stalled() {
        account.overdraw(0);
    }

    /** Gives back the memory of a reply that the socket has taken. */
    public void written() {
        account.releaseReply(held);
        held = 0;
    }
}
