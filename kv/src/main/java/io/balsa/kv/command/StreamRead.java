package io.balsa.kv.command;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.StreamId;

/**
 * Holds the arguments of XREAD.
 *
 * @param count       the most entries of each stream
 * @param blockMillis {@link #NO_WAIT} without BLOCK; 0 means without end
 * @param ids         for each key, as the client has written it
 */
public record StreamRead(long count, long blockMillis, List<byte[]> keys, List<byte[]> ids) {
    public static final String NAME = "XREAD";
    public static final long NO_WAIT = -1;
    /** Stands for the id that the stream has given out last. */
    static final char NEW = '$';
    /** Asks for the last entry. */
    static final char LAST = '+';

    /**
     * Reads the options, and leaves the ids unchecked.
     *
     * @throws CommandException for wrong options
     */
    public static StreamRead of(List<byte[]> arguments) {
        final Words words = new Words(arguments, 0);
        long count = 0;
        long blockMillis = NO_WAIT;
        for (String option = words.option(); !option.equals("STREAMS"); option = words.option()) {
            switch (option) {
                case "COUNT" -> count = Words.integer(words.next());
                case "BLOCK" -> blockMillis = timeout(words.next());
                default -> {
                    Words.require(option.equals("NOACK") || (option.equals("GROUP") && words.left() >= 2));
                    throw new CommandException(
                        "The " + option + " option is only supported by XREADGROUP. You called XREAD instead.");
                }
            }
        }
        Words.require(words.left() > 0);
        if (words.left() % 2 != 0) {
            throw new CommandException(
                "Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.");
        }
        return new StreamRead(count > 0 ? count : Long.MAX_VALUE, blockMillis, words.several(words.left() / 2),
            words.several(words.left()));
    }

    private static long timeout(byte[] text) {
        final long millis = Words.integer(text, "timeout is not an integer or out of range");
        if (millis < 0) {
            throw new CommandException("timeout is negative");
        }
        return millis;
    }

    /** Returns the command, name first, that reads once and never waits. */
    public List<byte[]> attempt() {
        final List<byte[]> words = new ArrayList<>(List.of(NAME.getBytes(US_ASCII), "COUNT".getBytes(US_ASCII),
            Decimal.format(count), "STREAMS".getBytes(US_ASCII)));
        words.addAll(keys);
        words.addAll(ids);
        return words;
    }

    /** Returns the keys whose id stands for the present end of the stream, which a reader that waits has to pin. */
    public List<byte[]> keysAtAnEnd() {
        return IntStream.range(0, ids.size()).filter(i -> StreamIds.is(ids.get(i), NEW)).mapToObj(keys::get).toList();
    }

    /** Returns the read of each stream's last entry. */
    public static StreamRead ofLastEntries(List<byte[]> keys) {
        return new StreamRead(1, NO_WAIT, keys, Collections.nCopies(keys.size(), new byte[] {LAST}));
    }

    /** Returns this read with the ends of some keys pinned, given the reply to their {@link #ofLastEntries}. */
    public StreamRead pinned(List<byte[]> asked, KvReply.Many lastEntries) {
        final Map<byte[], byte[]> ends = new TreeMap<>(Arrays::compareUnsigned);
        asked.forEach(key -> ends.put(key, StreamId.LOWEST.text()));
        for (int i = 0; i < lastEntries.items().size(); i += 2) {
            ends.put(((KvReply.Bulk) lastEntries.items().get(i)).value(),
                ((KvReply.Bulk) first(first(lastEntries.items().get(i + 1)))).value());
        }
        final List<byte[]> pinned = new ArrayList<>(ids);
        for (int i = 0; i < pinned.size(); i++) {
            if (StreamIds.is(ids.get(i), NEW)) {
                pinned.set(i, ends.getOrDefault(keys.get(i), ids.get(i)));
            }
        }
        return new StreamRead(count, blockMillis, keys, pinned);
    }

    private static KvReply first(KvReply array) {
        return ((KvReply.Many) array).items().getFirst();
    }

    /** Returns the id above which an entry ends the wait for the key at this position. The ends are pinned. */
    public StreamId after(int position) {
        return StreamIds.is(ids.get(position), LAST) ? StreamId.LOWEST : StreamIds.exact(ids.get(position));
    }
}
