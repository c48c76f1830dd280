package io.balsa.kv.server.route;

import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.ReadBudget;
import io.balsa.kv.server.net.ClientBudget;
import io.balsa.kv.server.route.Route.Result;

/**
 * Keeps the replies of one connection within the member's budget. A reply counts with all its bytes, also those that it
 * shares with the state: it keeps them alive when the state changes. For the thread that has the connection.
 *
 * <p>A read takes its memory while it builds its reply, logged commands before they are offered, and a reply from the
 * leader before it is received. Each waits where there is none. What comes beyond that overdraws the budget.
 */
public final class ReplyRoom {
    private static final long FIRST_RESERVED_BYTES = 256 << 10;
    /** Each failed attempt asks for so many times what it had, which bounds the work that is done in vain. */
    private static final int GROWTH = 4;
    /** A reply of up to this part of the budget need not wait behind longer ones. */
    private static final int PASSING_PART = 16;
    public static final KvReply.Failure NO_ROOM = new KvReply.Failure(KvReply.Code.OVERLOADED,
        "too many large replies wait for their readers at this node; not executed");

    private final ClientBudget.Account account;
    private final BooleanSupplier mayWait;
    /** A longer reply counts as this long, so that any one fits and requests still have room. */
    private final long maxBytes;
    private final LongPredicate grant = this::grant;
    /** For the reply whose turn it is. */
    private long held;
    /** For the replies of logged commands behind it, and the bytes of those that have come. The monitor guards both. */
    private long heldBehind;
    private long arrived;
    private boolean expects;
    private long asked;
    private boolean wasRefused;
    private boolean hasTurn;

    public ReplyRoom(ClientBudget.Account account, BooleanSupplier mayWait) {
        this.account = account;
        this.mayWait = mayWait;
        maxBytes = account.total() / 4 * 3;
    }

    /**
     * Returns the result of a read, or refuses it for lack of memory.
     *
     * @param read asks its argument for memory as it goes. It may be called again, and keeps no state alive meanwhile
     */
    Result build(Function<LongPredicate, Result> read) {
        endExpecting(); // logged commands precede the reads of their batch
        return take(read);
    }

    /** Returns a reply that the member builds itself, as {@link #build} does, or the refusal. */
    public KvReply reply(Function<LongPredicate, KvReply> builder) {
        return build(memory -> new Result.Answered(builder.apply(memory))) instanceof Result.Answered(KvReply reply)
            ? reply : NO_ROOM;
    }

    private Result take(Function<LongPredicate, Result> read) {
        Result result = attempt(read);
        if (result != null || !mayWait.getAsBoolean()) {
            return result != null ? result : new Result.Refused(NO_ROOM, true);
        }
        final long sinceNs = System.nanoTime();
        hasTurn = account.awaitTurn();
        try {
            while (hasTurn && result == null) {
                final long wanted = counted(Math.max(FIRST_RESERVED_BYTES, asked));
                if (!account.await(wanted, sinceNs)) {
                    break;
                }
                held = wanted;
                result = attempt(read);
            }
        } finally {
            if (hasTurn) {
                account.endTurn(result != null);
            }
            hasTurn = false;
        }
        return result != null ? result : new Result.Refused(NO_ROOM, false);
    }

    /** Returns null where memory was lacking; {@link #asked} is then what the next attempt should have. */
    private Result attempt(Function<LongPredicate, Result> read) {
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

    private boolean grant(long bytes) {
        asked += bytes;
        wasRefused = counted(asked) > held && !resize(asked);
        return !wasRefused;
    }

    private boolean resize(long bytes) {
        final long wanted = counted(bytes);
        if (wanted <= held) {
            account.releaseReply(held - wanted);
        } else if ((!hasTurn && wanted > account.total() / PASSING_PART && account.isAwaited())
            || !account.reserveReply(wanted - held, hasTurn)) {
            return false;
        }
        held = wanted;
        return true;
    }

    /** Many short values in nested arrays take up to half as much again as {@link KvReply#keptBytes} says. */
    private long counted(long bytes) {
        return bytes <= ReadBudget.SMALL_BYTES ? 0 : Math.min(bytes + bytes / 2, maxBytes);
    }

    /** Holds so many bytes for the next reply, and waits for them if it may. Tells whether it has them. */
    private boolean await(long bytes) {
        if (resize(bytes)) {
            return true;
        }
        if (!mayWait.getAsBoolean()) {
            return false;
        }
        resize(0);
        final long sinceNs = System.nanoTime();
        if (account.awaitTurn()) {
            held = account.await(counted(bytes), sinceNs) ? counted(bytes) : 0;
            account.endTurn(held > 0);
        }
        return held > 0;
    }

    /** Takes the memory for a reply that the leader has begun to send, and tells whether it is there. */
    public boolean receive(long bytes) {
        if (held == 0) {
            return await(bytes);
        }
        cover(bytes); // two that have each received a part must not wait for each other
        return true;
    }

    /**
     * Takes the memory for the replies of logged commands, and tells whether it is there.
     *
     * @param dryRun builds one more of them aside, as a read does; or null
     */
    public boolean expect(long bytes, Function<LongPredicate, KvReply> dryRun) {
        expects = true;
        if (dryRun != null && take(memory -> new Result.Answered(dryRun.apply(memory))) instanceof Result.Refused) {
            return false;
        }
        if (!await(bytes + (dryRun == null ? 0 : asked))) {
            return false;
        }
        if (held > 0) {
            moveBehind();
        }
        return true;
    }

    private synchronized void moveBehind() {
        heldBehind += held;
        held = 0;
    }

    /** Counts the reply of a slot from the moment that it comes, since that may be longer than expected. */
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

    /** Returns by how much the replies that have come pass what is held for them. For any thread. */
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

    /** Ends the {@link #watch} of a slot whose turn has come. */
    public synchronized void unwatch(Slot slot) {
        arrived -= slot.arrivedBytes;
        slot.arrivedBytes = -1;
    }

    /** Gives back what is left of the memory for logged commands, once all are answered. */
    public void endExpecting() {
        if (expects) {
            expects = false;
            account.releaseReply(takeFromBehind(Long.MAX_VALUE));
        }
    }

    private synchronized long takeFromBehind(long limit) {
        final long taken = Math.clamp(heldBehind - arrived, 0, limit);
        heldBehind -= taken;
        return taken;
    }

    /** Counts the reply that is written next, whatever is left of the budget. */
    public void cover(long bytes) {
        final long wanted = counted(bytes);
        if (wanted > held) {
            account.overdraw(wanted - held - takeFromBehind(wanted - held));
            held = wanted;
        }
    }

    /** Lets clients give way if the budget is overdrawn, now that this one has stalled. */
    public void stalled() {
        account.overdraw(0);
    }

    /** Gives back the memory of a reply that the socket has taken. */
    public void written() {
        account.releaseReply(held);
        held = 0;
    }
}
