package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.LongPredicate;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;

/** Reads replies in RESP2, in order, as the other side of {@link RespWriter}. */
public final class ReplyReader {
    /** The heap overhead of one string, in addition to its bytes. */
    private static final int VALUE_BYTES = 24;

    /** Says who sends the replies, which sets their limits and their form. */
    public enum Sender {
        /**
         * Is a member of this store. Its arrays hold only strings and are read as {@link KvReply.Values}, and its
         * errors have a {@link KvReply.Code}.
         */
        MEMBER(1, 1 << 20, Limits.REPLY_BYTES, Limits.REPLY_BYTES),
        /**
         * Sends nested arrays, read as {@link KvReply.Many}. A string above {@link Limits#VALUE_BYTES} is cut to one
         * byte more than that, which shows that it is too long without the memory for it.
         */
        REDIS(Limits.REPLY_DEPTH, Limits.REPLY_VALUES, Long.MAX_VALUE, Limits.VALUE_BYTES + 1);

        private final int maxDepth;
        private final int maxItems;
        private final long maxStringBytes;
        /**
         * The length to which a longer string is cut. A string longer than {@code maxStringBytes} is a protocol error.
         */
        private final int maxKeptBytes;

        Sender(int maxDepth, int maxItems, long maxStringBytes, int maxKeptBytes) {
            this.maxDepth = maxDepth;
            this.maxItems = maxItems;
            this.maxStringBytes = maxStringBytes;
            this.maxKeptBytes = maxKeptBytes;
        }
    }

    /** Collects an array: in {@code values} from a member, where they take less memory, and else in {@code items}. */
    private record OpenArray(int length, List<byte[]> values, List<KvReply> items) {
        int size() {
            return values.size() + items.size();
        }
    }

    private final ReplyInput input;
    private final Sender sender;
    /** The arrays that lack items, the innermost first. */
    private final ArrayDeque<OpenArray> arrays = new ArrayDeque<>();
    private LongPredicate memory = bytes -> true;
    /** The estimated heap bytes of the current reply's strings so far. */
    private long replyBytes;
    /** Whether an estimate for the current reply has exceeded {@code ReadBudget.SMALL_BYTES}. */
    private boolean madeLargeEstimate;

    public ReplyReader(InputStream in, Sender sender) {
        this.input = new ReplyInput(in);
        this.sender = sender;
    }

    /**
     * Waits for the next reply. A null array is read as an empty one. A reply that is malformed, exceeds the sender's
     * limits or gets no memory throws an {@code IOException} too.
     *
     * @throws java.net.SocketTimeoutException when the socket's timeout passed; what has come of the reply is kept
     * @throws IOException                     when the connection ended; it is of no use any more
     */
    public KvReply next() throws IOException {
        KvReply reply = null;
        while (reply == null) {
            reply = input.isInString() ? new KvReply.Bulk(input.string()) : processLine(input.line());
            while (reply != null && !arrays.isEmpty()) {
                reply = addToArray(reply);
            }
        }
        replyBytes = 0;
        madeLargeEstimate = false;
        return reply;
    }

    /**
     * Waits for the next value, but reads only the head of an array. It then gives the number of items to
     * {@code arrayLength} and returns nothing, and the items follow as if they were replies. Any exception leaves the
     * reader unusable.
     */
    public Optional<KvReply> nextPart(IntConsumer arrayLength) throws IOException {
        final LineBuffer line = input.line();
        final boolean isArray = line.type() == '*';
        final KvReply value = processLine(line);
        if (isArray) {
            arrayLength.accept(value == null ? arrays.pop().length : 0);
            return Optional.empty();
        }
        return Optional.of(value == null ? next() : value);
    }

    /**
     * Sets who grants memory. Before each string that is not empty, {@code source} gets the estimated bytes of the
     * whole reply, rather than an increment. A refusal fails the read.
     */
    void takeMemoryFrom(LongPredicate source) {
        memory = source;
    }

    /** Returns the total bytes read from the stream, including those that are buffered and not yet parsed. */
    long bytesRead() {
        return input.bytesRead();
    }

    /**
     * Returns the value of a line. If a string's bytes or an array's items have yet to follow, it begins that string or
     * array and returns null.
     */
    private KvReply processLine(LineBuffer line) throws IOException {
        return switch (line.type()) {
            case '+' -> text(new String(line.rest(), UTF_8));
            case '-' -> failure(new String(line.rest(), UTF_8));
            case ':' -> integer(line.rest());
            case '$' -> beginString(line.number("bulk"));
            case '*' -> beginArray(line.number("multibulk"));
            default -> throw new IllegalStateException("a line of type " + line.type());
        };
    }

    /**
     * Begins a bulk string and returns null, or returns the absent value for length -1. It first requests memory,
     * unless the string is empty. Throws if that is refused, or if the length is below -1 or above the sender's limit.
     */
    private KvReply beginString(long length) throws IOException {
        if (length < -1 || length > sender.maxStringBytes) {
            throw new ProtocolException("a reply of " + length + " bytes");
        }
        if (length < 0) {
            return KvReply.Bulk.ABSENT;
        }
        if (length > 0) {
            requestMemory(Math.min(length, sender.maxKeptBytes));
        }
        input.beginString(length, sender.maxKeptBytes);
        return null;
    }

    /**
     * Adds a string of {@code length} bytes to {@code replyBytes}, and asks {@code memory} for the estimated size of
     * the whole reply. Throws if that is refused. An array is extrapolated from its values so far. Only the first large
     * estimate can wait for memory, so later calls count only the known bytes.
     */
    private void requestMemory(long length) throws IOException {
        replyBytes += length + VALUE_BYTES;
        final OpenArray array = arrays.peek();
        final long all = array == null || madeLargeEstimate ? replyBytes
            : Math.min(Limits.REPLY_BYTES, replyBytes / (array.size() + 1) * array.length);
        madeLargeEstimate |= all > ReadBudget.SMALL_BYTES;
        if (!memory.test(Math.max(all, replyBytes))) {
            throw new IOException("no memory for a reply of " + all + " bytes");
        }
    }

    /**
     * Opens an array and returns null, or returns an empty array at once for length 0 or -1. Throws if the length is
     * below -1, or if the length or the nesting exceeds the sender's limit.
     */
    private KvReply beginArray(long length) throws ProtocolException {
        if (arrays.size() == sender.maxDepth || length < -1 || length > sender.maxItems) {
            throw new ProtocolException("an array of " + length + " values inside " + arrays.size() + " arrays");
        }
        arrays.push(new OpenArray((int) length, new ArrayList<>(), new ArrayList<>()));
        return length > 0 ? null : endArray();
    }

    /**
     * Adds {@code item} to the innermost array. Closes and returns that array if it is full, or else returns null.
     * Throws if a member sends an item other than a bulk string.
     */
    private KvReply addToArray(KvReply item) throws ProtocolException {
        final OpenArray array = arrays.getFirst();
        if (sender == Sender.REDIS) {
            array.items.add(item);
        } else if (item instanceof KvReply.Bulk(byte[] value)) {
            array.values.add(value);
        } else {
            throw new ProtocolException("an array that holds something else than strings");
        }
        return array.size() < array.length ? null : endArray();
    }

    /** Closes the innermost array, and returns it as {@code Many} from Redis or as {@code Values} from a member. */
    private KvReply endArray() {
        final OpenArray array = arrays.pop();
        return sender == Sender.REDIS ? new KvReply.Many(KvReply.Shape.ARRAY, array.items)
            : new KvReply.Values(array.values);
    }

    /** Returns the reply for a simple string, which is {@code Ok} for "OK". */
    private static KvReply text(String text) {
        return text.equals("OK") ? KvReply.Ok.OK : new KvReply.Text(text);
    }

    private static KvReply integer(byte[] digits) throws ProtocolException {
        if (!Decimal.isNumber(digits)) {
            throw new ProtocolException("Protocol error: invalid integer");
        }
        return new KvReply.Int(Decimal.parse(digits));
    }

    /** Parses an error line. Redis' errors are VERBATIM, and a member's with an unknown first word is ERR. */
    private KvReply.Failure failure(String line) {
        if (sender == Sender.REDIS) {
            return new KvReply.Failure(KvReply.Code.VERBATIM, line);
        }
        final int space = line.indexOf(' ');
        final String word = space < 0 ? line : line.substring(0, space);
        for (final KvReply.Code code : KvReply.Code.values()) {
            if (code.name().equals(word)) {
                return KvReply.Failure.read(code, space < 0 ? "" : line.substring(space + 1));
            }
        }
        return KvReply.Failure.error(line);
    }
}
