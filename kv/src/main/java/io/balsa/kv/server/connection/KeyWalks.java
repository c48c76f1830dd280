package io.balsa.kv.server.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.command.Glob;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.ValueType;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.Request;
import io.balsa.kv.server.route.LevelGate;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.store.Command;

/** Answers KEYS and SCAN. The leader gives a range of keys, and the client's node keeps the cursor and filters. */
final class KeyWalks {
    private static final KvReply TOO_MANY = KvReply.Failure.error("more than " + Limits.RANGE_KEYS + " keys, or "
        + Limits.RANGE_BYTES + " bytes of them; use SCAN");

    private KeyWalks() {
    }

    /** Returns the slot for KEYS; at level 1 the leader knows only prefixes. */
    static Slot keys(byte[] pattern, LevelGate levels) {
        final Call call = new Call.Point(Command.call(List.of("KEYS".getBytes(US_ASCII), pattern)));
        if (levels.passes(call)) {
            return Slot.of(call);
        }
        return ofRange(new Call.Range(Glob.prefix(pattern), null, Limits.RANGE_KEYS),
            range -> hasMore(range) ? TOO_MANY : matching(range, pattern, null));
    }

    static Slot scan(Request.Scan scan, ScanCursors cursors) {
        final byte[] after = scan.cursor() == 0 ? null : cursors.lastKey(scan.cursor()).orElse(null);
        if (scan.cursor() != 0 && after == null) {
            return Slot.answered(KvReply.Failure.error("cursor " + scan.cursor()
                + " is not known at this node, it is too old or of another node; start again with SCAN 0"));
        }
        return ofRange(new Call.Range(Glob.prefix(scan.pattern()), after, scan.count(), scan.type() != null), range -> {
            cursors.leave(scan.cursor());
            final long cursor = hasMore(range) ? cursors.remember(range.getLast()) : 0;
            return KvReply.Many.array(new KvReply.Bulk(Decimal.format(cursor)),
                matching(range, scan.pattern(), scan.type()));
        });
    }

    private static Slot ofRange(Call.Range call, Function<List<byte[]>, KvReply> shown) {
        return Slot.of(call).shownAs(reply -> {
            try {
                return reply instanceof KvReply.Values range ? shown.apply(range.values()) : reply;
            } catch (CommandException patternTooCostly) {
                return patternTooCostly.failure();
            }
        });
    }

    private static boolean hasMore(List<byte[]> range) {
        return range.getFirst()[0] == '1';
    }

    private static KvReply matching(List<byte[]> range, byte[] pattern, String type) {
        final int id = Arrays.stream(ValueType.values()).filter(known -> known.name().equals(type))
            .mapToInt(ValueType::id).findAny().orElse(-1);
        final Glob glob = Glob.bounded(pattern);
        return new KvReply.Values(IntStream.range(1, range.size())
            .filter(i -> (type == null || range.getFirst()[i] == id) && glob.matches(range.get(i)))
            .mapToObj(range::get).toList());
    }
}
