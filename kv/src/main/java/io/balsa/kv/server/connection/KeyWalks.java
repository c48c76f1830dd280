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

/**
 * Builds the slots for KEYS and SCAN. A slot holds a call to the store and the conversion of its reply. For SCAN, the
 * member that serves the read lists the keys with the pattern's literal prefix. The client's node then filters them and
 * keeps the cursor.
 *
 * <p>A <i>range</i> is the reply to a {@code Call.Range}: a header, and then the keys in order. The header is the digit
 * 1 if more keys remain, or else 0. For a typed range it continues with one type id for each key.
 */
final class KeyWalks {
    private static final KvReply TOO_MANY = KvReply.Failure.error("more than " + Limits.RANGE_KEYS + " keys, or "
        + Limits.RANGE_BYTES + " bytes of them; use SCAN");

    private KeyWalks() {
    }

    /**
     * Returns the slot for KEYS. If {@code levels} lets the KEYS command pass, the store matches the pattern itself.
     * Otherwise, as at level 1, the slot reads one range and filters it here, and answers {@code TOO_MANY} if that
     * range is incomplete.
     */
    static Slot keys(byte[] pattern, LevelGate levels) {
        final Call call = new Call.Point(Command.call(List.of("KEYS".getBytes(US_ASCII), pattern)));
        if (levels.passes(call)) {
            return Slot.of(call);
        }
        return ofRange(new Call.Range(Glob.prefix(pattern), null, Limits.RANGE_KEYS),
            range -> hasMore(range) ? TOO_MANY : matching(range, pattern, null));
    }

    /**
     * Returns the slot for one step of SCAN, or a slot with an error if a cursor other than 0 is unknown. The step
     * reads up to {@code scan.count()} keys and filters them afterwards, so it may return none before the end.
     * Converting its reply marks the old cursor as used in {@code cursors}, and registers a new one if keys remain.
     */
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

    /**
     * Returns a slot for {@code call} whose range is converted by {@code shown}. An error reply passes unchanged, and a
     * {@code CommandException} from {@code shown}, as for too costly a pattern, becomes the reply.
     */
    private static Slot ofRange(Call.Range call, Function<List<byte[]>, KvReply> shown) {
        return Slot.of(call).shownAs(reply -> {
            try {
                return reply instanceof KvReply.Values range ? shown.apply(range.values()) : reply;
            } catch (CommandException patternTooCostly) {
                return patternTooCostly.failure();
            }
        });
    }

    /** Tells whether the header of {@code range} says that more keys remain. */
    private static boolean hasMore(List<byte[]> range) {
        return range.getFirst()[0] == '1';
    }

    /**
     * Returns an array of the keys in {@code range} that match the glob {@code pattern} and hold {@code type}.
     *
     * @param type the name of a {@code ValueType}, which requires a typed range, or null for any type. An unknown name
     *             matches no key
     */
    private static KvReply matching(List<byte[]> range, byte[] pattern, String type) {
        final int id = Arrays.stream(ValueType.values()).filter(known -> known.name().equals(type))
            .mapToInt(ValueType::id).findAny().orElse(-1);
        final Glob glob = Glob.bounded(pattern);
        return new KvReply.Values(IntStream.range(1, range.size())
            .filter(i -> (type == null || range.getFirst()[i] == id) && glob.matches(range.get(i)))
            .mapToObj(range::get).toList());
    }
}
