package io.balsa.kv.command;

import static io.balsa.kv.command.RdbPayload.require;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.StreamEntry;
import io.balsa.kv.data.StreamId;
import io.balsa.kv.data.StreamValue;

/**
 * Writes and reads the blocks in which Redis dumps a stream. A block is a base id and a listpack:
 * <pre>
 *   live  deleted  fields  field ...  0  entry ...
 *
 *   entry:  flags  millis  sequence  (value ... | pairs  (field value) ...)  length
 * </pre>
 * The numbers of an id are differences to the base. An entry with the block's fields has only its values.
 */
final class RdbStreams {
    private static final int ID_BYTES = 2 * Long.BYTES;
    private static final int BLOCK_ENTRIES = 100;
    private static final int DELETED = 1;
    private static final int SAME_FIELDS = 2;
    /** The flags and the id. */
    private static final int ENTRY_HEAD = 3;
    /** Redis 7.0 and 8.8 end a string of this length differently in a listpack, and 8.8 can crash at the other form. */
    private static final int DISPUTED_BYTES = 16_378;

    private RdbStreams() {
    }

    /** Writes all that follows the type. */
    static void write(ByteArrayOutputStream out, StreamValue stream, Work work) {
        RdbPayload.writeLength(out, Math.ceilDiv(stream.size(), BLOCK_ENTRIES));
        for (int first = 0; first < stream.size(); first += BLOCK_ENTRIES) {
            writeBlock(out, stream, first, Math.min(stream.size(), first + BLOCK_ENTRIES), work);
        }
        RdbPayload.writeLength(out, stream.size());
        RdbPayload.writeLength(out, stream.lastId().millis());
        RdbPayload.writeLength(out, stream.lastId().sequence());
        RdbPayload.writeLength(out, 0); // consumer groups
    }

    private static void writeBlock(ByteArrayOutputStream out, StreamValue stream, int from, int to, Work work) {
        final StreamEntry base = StreamEntry.of(stream.entries().get(from));
        work.step(base.words().size());
        final List<byte[]> fields = everyOther(base.words(), 0);
        final ListpackWriter block = new ListpackWriter().number(to - from).number(0).number(fields.size());
        fields.forEach(block::string);
        block.number(0);
        for (final byte[] encoded : stream.entries().slice(from, to)) {
            RdbPayload.requireRoom((long) out.size() + block.length() + encoded.length);
            final StreamEntry entry = StreamEntry.of(encoded);
            work.step(entry.words().size());
            if (work.checksDumps() && entry.words().stream().anyMatch(word -> word.length == DISPUTED_BYTES)) {
                throw new CommandException("the stream has a field or value of " + DISPUTED_BYTES + " bytes, for which "
                    + "no dump suits every Redis; copy it with XRANGE and XADD");
            }
            final boolean same = entry.words().size() == base.words().size()
                && Arrays.deepEquals(fields.toArray(), everyOther(entry.words(), 0).toArray());
            block.number(same ? SAME_FIELDS : 0).number(entry.id().millis() - base.id().millis())
                .number(entry.id().sequence() - base.id().sequence());
            if (!same) {
                block.number(entry.words().size() / 2);
            }
            (same ? everyOther(entry.words(), 1) : entry.words()).forEach(block::string);
            block.number(ENTRY_HEAD + (same ? fields.size() : 1L + entry.words().size()));
        }
        RdbPayload.writeString(out,
            ByteBuffer.allocate(ID_BYTES).putLong(base.id().millis()).putLong(base.id().sequence()).array());
        RdbPayload.writeString(out, block.finish());
    }

    private static List<byte[]> everyOther(List<byte[]> words, int first) {
        return IntStream.range(0, words.size() / 2).mapToObj(i -> words.get(2 * i + first)).toList();
    }

    /** Hands on the live entries of a block, given the strings of its listpack. */
    static void readBlock(byte[] baseId, Iterator<byte[]> block, Consumer<StreamEntry> entries) {
        require(baseId.length == ID_BYTES);
        final ByteBuffer base = ByteBuffer.wrap(baseId);
        next(block); // the two counts follow from the entries
        next(block);
        final List<byte[]> fields = several(block, number(block));
        require(number(block) == 0);
        while (block.hasNext()) {
            final long flags = number(block);
            final StreamId id = new StreamId(base.getLong(0) + number(block), base.getLong(Long.BYTES) + number(block));
            final List<byte[]> words =
                (flags & SAME_FIELDS) == 0 ? several(block, 2 * number(block)) : withValues(fields, block);
            next(block); // for walking backwards
            if ((flags & DELETED) == 0) {
                entries.accept(new StreamEntry(id, words));
            }
        }
    }

    private static List<byte[]> withValues(List<byte[]> fields, Iterator<byte[]> block) {
        final List<byte[]> words = new ArrayList<>();
        for (final byte[] field : fields) {
            words.add(field);
            words.add(next(block));
        }
        return words;
    }

    private static List<byte[]> several(Iterator<byte[]> block, long count) {
        final List<byte[]> strings = new ArrayList<>();
        while (strings.size() < count) {
            strings.add(next(block));
        }
        return strings;
    }

    private static long number(Iterator<byte[]> block) {
        final byte[] text = next(block);
        require(Decimal.isNumber(text));
        return Decimal.parse(text);
    }

    private static byte[] next(Iterator<byte[]> block) {
        require(block.hasNext());
        return block.next();
    }
}
