package io.balsa.kv.server.route;

import java.util.List;

import io.balsa.kv.command.Work;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.StringValue;
import io.balsa.kv.data.Value;
import io.balsa.kv.resp.Call;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Footprint;
import io.balsa.kv.store.Item;
import io.balsa.kv.store.KvView;
import io.balsa.kv.store.Needs;
import io.balsa.kv.store.Transaction;
import io.balsa.kv.wire.OpCode;

/**
 * Estimates the bytes of the replies to one batch of a client's pipelined requests that go through the log. All of them
 * may come before the client reads any, and each may hold another version of a value. Not for several threads.
 */
public final class ExpectedReplies {
    /** The first slot that is not counted. */
    private int next;
    /** The longest value that the commands so far may have written to any key. */
    private long longestWritten;

    /** Begins a batch. */
    public void clear() {
        next = 0;
        longestWritten = 0;
    }

    /**
     * Sets {@code expectedBytes} in each slot that was added since the last call, and returns their sum. A slot holds
     * one request. Only a command for the log ({@code Call.Update}) or a read-only command ({@code Call.Point}) is
     * estimated; any other slot gets 0.
     */
    public long count(List<Slot> slots, KvView view) {
        long bytes = 0;
        for (; next < slots.size(); next++) {
            final Slot slot = slots.get(next);
            slot.expectedBytes = slot.call instanceof Call.Update(Command update) ? estimate(update, view)
                : slot.call instanceof Call.Point(Command point) ? estimate(point, view) : 0;
            bytes += slot.expectedBytes;
        }
        return bytes;
    }

    /**
     * Estimates the bytes of the values in the reply to {@code command}, and updates {@code longestWritten} for a
     * write. A cheap read is executed on {@code view} to measure its reply. A read of an integer, or a write that
     * returns no values, counts as 0; other reads and writes count as at least {@code longestWritten}. A script counts
     * as 1, and a command whose work may grow with the state ({@code Needs.EFFORT}) counts only as
     * {@code longestWritten}, to which the batch adds the values of a cheap one; neither updates that field. A
     * transaction counts as the sum of its commands, up to {@code Limits.REPLY_BYTES}.
     */
    private long estimate(Command command, KvView view) {
        if (command.op() == OpCode.TRANSACTION) {
            long bytes = 0;
            for (final List<byte[]> words : Transaction.of(command.arguments()).commands()) {
                bytes += estimate(Command.call(words), view);
            }
            return Math.min(bytes, Limits.REPLY_BYTES);
        }
        if (command.needs(Needs.EFFORT | Needs.LEADER_RUN)) {
            return command.runsAtLeader() ? 1 : longestWritten; // 1 makes the pipeline watch a script's reply
        }
        if (command.isRead()) {
            final KvReply reply = view.read(command, Work.ofEntry(Work.STEPS, Limits.REPLY_BYTES));
            return reply instanceof KvReply.Int ? 0 : Math.max(reply.keptBytes(), longestWritten);
        }
        final List<byte[]> words = command.arguments();
        final String name = command.name();
        final long shown = Footprint.showsValues(command) ? Math.max(longestElement(words, view), longestWritten) : 0;
        if (name.equals("APPEND")) {
            longestWritten += words.getLast().length;
        } else if (name.startsWith("RENAME")) {
            longestWritten = Math.max(longestWritten, longestElement(words, view));
        } else {
            for (int i = 0; i < words.size(); i++) {
                longestWritten = Math.max(longestWritten, words.get(i).length);
            }
        }
        return shown;
    }

    /**
     * Estimates the most bytes, at least 1, that one value adds to the reply, taking every word as a key. A string
     * counts in full. A collection counts as its mean element times a pop's count, up to its whole size. That count is
     * the last word if there are more than two and it is a positive number, or else 1.
     */
    private static long longestElement(List<byte[]> words, KvView view) {
        final byte[] last = words.getLast();
        final long count = words.size() > 2 && Decimal.isNumber(last) ? Decimal.parse(last) : 1;
        long longest = 1;
        for (final byte[] word : words) {
            final Item item = view.map().get(word);
            if (item != null) {
                final Value value = item.value();
                final int parts = Math.max(1, value.partCount());
                longest = Math.max(longest, value instanceof StringValue string ? string.bytes().length
                    : value.heapBytes() / parts * Math.clamp(count, 1, parts));
            }
        }
        return longest;
    }
}
