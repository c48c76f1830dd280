package io.balsa.kv.server.forward;

import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.data.Value;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.ReadBudget;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Item;
import io.balsa.kv.store.KvView;
import io.balsa.kv.store.Needs;
import io.balsa.kv.wire.OpCode;

/**
 * Hands one {@linkplain io.balsa.kv.server.route round} of a connection to the {@link ForwardBatcher}, and accounts for
 * the memory of its replies until it is closed. Nothing here waits. It takes only one {@code flush}.
 */
final class SharedRoute implements Route, ForwardedCall.Round {
    private static final int MAX_CALLS = 64;
    /** Bounds the requests of a round and their expected replies together. */
    private static final int MAX_BYTES = ReadBudget.SMALL_BYTES;

    private final ForwardBatcher batcher;
    private final ReadBudget budget;
    private final long deadlineNs;
    private final List<ForwardedCall> round = new ArrayList<>(1);
    private Caller caller = Caller.ANONYMOUS;
    /**
     * The reply bytes that are not reserved in {@code budget}. The monitor guards it, {@code reserved} and
     * {@code isClosed}.
     */
    private long uncounted;
    private long reserved;
    private boolean isClosed;

    SharedRoute(ForwardBatcher batcher, ReadBudget budget, long deadlineNs) {
        this.budget = budget;
        this.batcher = batcher;
        this.deadlineNs = deadlineNs;
    }

    /**
     * Tells whether {@code slots} are small and quick enough to share a route; {@code view} gives the sizes of values.
     * Every unanswered slot must open a session, or be an update or a point read that needs neither a run at the leader
     * nor much effort.
     */
    static boolean takes(List<Slot> slots, KvView view) {
        if (slots.size() > MAX_CALLS) {
            return false;
        }
        long bytes = 0;
        for (final Slot slot : slots) {
            if (slot.reply == null && !(slot.call instanceof Call.OpenSession)) {
                final Command command = slot.call instanceof Call.Update(Command update) ? update
                    : slot.call instanceof Call.Point(Command point) ? point : null;
                if (command == null || command.needs(Needs.LEADER_RUN | Needs.EFFORT)) {
                    return false;
                }
                for (final byte[] word : command.arguments()) {
                    bytes += Integer.BYTES + word.length;
                    bytes += bytes > MAX_BYTES ? 0 : replyBytes(view, command, word, slot.call instanceof Call.Look);
                }
            }
        }
        return bytes <= MAX_BYTES;
    }

    /**
     * Estimates how many bytes of a key's value the reply holds, if the word is a key. The reply of a logged command
     * may be impossible to get again, so such a command counts with the whole value, unless it adds data. Otherwise, as
     * for a read that bypasses the log ({@code isLook}), the estimate is an average element for each argument beyond
     * the second, and at least one. It is 0 if no such key exists, and for every opcode except CALL, TRANSACTION,
     * EFFECTS, GET and MGET.
     */
    private static long replyBytes(KvView view, Command command, byte[] word, boolean isLook) {
        final boolean showsValues = command.hasNeeds() || command.op() == OpCode.GET || command.op() == OpCode.MGET;
        final Item item = showsValues ? view.item(word) : null;
        if (item == null) {
            return 0;
        }
        final Value value = item.value();
        final boolean mayShowAll = !isLook && (command.op() != OpCode.CALL || !command.needs(Needs.MEMORY));
        return mayShowAll ? value.heapBytes()
            : value.heapBytes() / Math.max(1, value.partCount()) * Math.max(1, command.arguments().size() - 2);
    }

    @Override
    public void actFor(Caller next) {
        caller = next;
    }

    @Override
    public Attempt submit(long client, long sequence, long acknowledged, Command command) {
        round.add(new ForwardedCall(this, new Call.Update(command), client, sequence, acknowledged));
        return round.getLast();
    }

    @Override
    public Attempt submit(Call call) {
        round.add(new ForwardedCall(this, call, 0, 0, 0));
        return round.getLast();
    }

    /** Queues the round at the batcher, and sends nothing itself. Call it once, and submit nothing afterwards. */
    @Override
    public void flush() {
        if (!round.isEmpty()) {
            batcher.add(caller, round, deadlineNs);
        }
    }

    /**
     * Charges a reply of {@code bytes}, and returns false if it must be dropped. Replies are free while
     * {@code uncounted} stays within {@link #MAX_BYTES}. Beyond that, the reply of a read that bypasses the log is
     * dropped: the pipeline repeats the read on a route of its own. Any other reply needs room in {@code budget} for
     * itself and for {@code uncounted}, which then restarts at 0. One reservation is capped at the budget's total, so
     * that any reply fits an unused budget. After {@code close}, only free replies are kept.
     */
    @Override
    public synchronized boolean keep(long bytes, boolean isLook) {
        final long due = uncounted + bytes;
        if (due <= MAX_BYTES) {
            uncounted = due;
            return true;
        }
        final long counted = Math.min(due, budget.total()); // any one reply fits
        if (isLook || isClosed || !budget.reserve(counted)) {
            return false;
        }
        reserved += counted;
        uncounted = 0;
        return true;
    }

    /** Releases the memory of the replies, and refuses further reservations. It cancels no call. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (reserved > 0) {
            budget.release(reserved);
            reserved = 0;
        }
    }
}
