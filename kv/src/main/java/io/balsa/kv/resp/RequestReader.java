package io.balsa.kv.resp;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.balsa.kv.data.ErrorWords;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.store.Command;

/**
 * Splits a client's bytes into requests: arrays of bulk strings, or inline commands, which may end in LF alone as with
 * Redis. A request that is too long is refused as soon as its length is read. Its bytes are skipped, and the connection
 * stays usable. Exceeding a protocol limit, such as that on a line or on an unauthenticated client's request, is a
 * protocol error instead, and ends the parsing.
 */
public final class RequestReader {
    /**
     * Holds one request as it came.
     *
     * @param words    the command's name and its arguments
     * @param refusal  null, or why this command must not be executed; then {@code words} has at most its name
     * @param bytes    the words' lengths plus {@code Limits.ARGUMENT_OVERHEAD} for each; the line's length for an
     *                 inline command, and 0 for a refused request
     * @param reserved the bytes that the request holds of the reader's {@link Memory}
     */
    public record RawRequest(List<byte[]> words, KvReply.Failure refusal, int bytes, int reserved) {
    }

    private static final byte[] DISCARDED = {};
    /** As with Redis, a longer bulk string is a protocol error. */
    private static final int MAX_WORD_BYTES = 512 << 20;
    private static final int MAX_WORDS = 16 << 20;
    /** Redis' limit on the words of a request from a stranger, which is a client that has yet to authenticate. */
    private static final int STRANGER_WORDS = 10;
    /** The heap overhead of a word, in addition to its size in the log. */
    private static final int WORD_OVERHEAD_BYTES = 24;
    /** The limit on the size of a stranger's request. */
    private static final int STRANGER_BYTES = ReadBudget.SMALL_BYTES;
    private static final int NONE = -1;
    private static final byte[] WORD_END = {'\r', '\n'};

    private final Memory budget;
    private final LineBuffer line = new LineBuffer();
    /** How many bytes of a word, and of the line end after it, are still to come; {@link #NONE} within a line. */
    private int wordLeft = NONE;
    /** The word that is being read, or {@link #DISCARDED} while a word is skipped. */
    private byte[] word = DISCARDED;
    private final ArrayDeque<RawRequest> complete = new ArrayDeque<>();
    private List<byte[]> words = new ArrayList<>();
    private int wordsMissing;
    /** The size of the current request so far: each word's length plus {@code Limits.ARGUMENT_OVERHEAD}. */
    private long bytes;
    /** The bytes that the current request holds of {@code budget}. */
    private int reserved;
    private KvReply.Failure refusal;
    private ProtocolException protocolError;
    private boolean restricted;
    /**
     * The unparsed input behind an unauthenticated client's request, or null. It is parsed after that request, which
     * may be a login that lifts the limits.
     */
    private byte[] postponed;
    private int postponedFrom;

    public RequestReader(Memory budget) {
        this.budget = budget;
    }

    /** Sets whether the client has yet to authenticate, and may send small requests only. */
    public void restrict(boolean isStranger) {
        restricted = isStranger;
    }

    /**
     * Parses bytes from the socket. A restricted reader may be fed only after {@link #next} has returned null. A
     * protocol error is kept for {@code next} to throw, and all later input is ignored. The caller may reuse the array.
     */
    public void feed(byte[] data, int length) {
        parse(restricted ? Arrays.copyOf(data, length) : data, 0, length);
    }

    /**
     * Parses from offset {@code from} up to offset {@code length}, and keeps an error in {@code protocolError}. A
     * restricted reader stops once a request is complete, and keeps the rest in {@code postponed}.
     */
    private void parse(byte[] data, int from, int length) {
        postponed = null;
        if (protocolError != null) {
            return;
        }
        try {
            int at = from;
            while (at < length) {
                if (restricted && !complete.isEmpty()) {
                    postponed = data;
                    postponedFrom = at;
                    return;
                }
                at = wordLeft == NONE ? readLine(data, at, length) : readWord(data, at, length);
            }
        } catch (ProtocolException e) {
            protocolError = e;
        }
    }

    /**
     * Returns the next complete request, or null if more bytes are needed. If no request is queued, it first parses the
     * {@code postponed} input.
     *
     * @throws ProtocolException once every request before the error was handed out
     */
    public RawRequest next() throws ProtocolException {
        if (postponed != null && complete.isEmpty()) {
            parse(postponed, postponedFrom, postponed.length);
        }
        final RawRequest request = complete.poll();
        if (request == null && protocolError != null) {
            throw protocolError;
        }
        return request;
    }

    /** Releases the memory that {@code request} has reserved. Call it once the request is answered. */
    public void release(RawRequest request) {
        budget.release(request.reserved);
    }

    /** Releases the memory of queued and incomplete requests. Those handed out still need {@code release}. */
    public void close() {
        RawRequest left = complete.poll();
        while (left != null) {
            release(left);
            left = complete.poll();
        }
        budget.release(reserved);
        reserved = 0;
    }

    /**
     * Consumes input up to the end of a line, and returns the offset of the first unconsumed byte. It also processes a
     * line that is complete. {@code length} is the offset at which the input ends. Throws if the line exceeds
     * {@code LineBuffer.MAX_BYTES}, or {@code STRANGER_BYTES} in a restricted reader.
     */
    private int readLine(byte[] data, int from, int length) throws ProtocolException {
        int at = from;
        while (at < length && data[at] != '\n') {
            at++;
        }
        line.add(data, from, at - from);
        if (restricted && line.length() > STRANGER_BYTES) {
            throw new ProtocolException(ErrorWords.UNAUTHENTICATED + " inline request is too big");
        }
        if (at == length) {
            return at;
        }
        line.end();
        processLine();
        line.clear();
        return at + 1;
    }

    /**
     * Consumes a part of a bulk string or of its CRLF, and returns the offset of the first unconsumed byte. It calls
     * {@code endWord} after the CRLF, and throws if other bytes stand in the CRLF's place.
     */
    private int readWord(byte[] data, int from, int length) throws ProtocolException {
        final int ofWord = Math.min(wordLeft - WORD_END.length, length - from);
        if (ofWord > 0) {
            if (word != DISCARDED) {
                System.arraycopy(data, from, word, word.length + WORD_END.length - wordLeft, ofWord);
            }
            wordLeft -= ofWord;
            return from + ofWord;
        }
        if (data[from] != WORD_END[WORD_END.length - wordLeft]) {
            throw new ProtocolException("Protocol error: an argument is longer than its length says");
        }
        if (--wordLeft == 0) {
            wordLeft = NONE;
            endWord(word);
        }
        return from + 1;
    }

    /**
     * Processes a complete line: the header of an array or a bulk string, or an inline command. Throws if a request
     * that lacks words continues with anything but a bulk string, or if a request begins as a bulk string, an integer,
     * a simple string or an error.
     */
    private void processLine() throws ProtocolException {
        final char type = line.type();
        if (wordsMissing > 0) {
            if (type != '$') {
                throw new ProtocolException("Protocol error: expected '$', got '" + type + "'");
            }
            startWord(line.number("bulk"));
        } else {
            switch (type) {
                case '*' -> startCommand(line.number("multibulk"));
                case '$', ':', '+', '-' ->
                    throw new ProtocolException("Protocol error: expected '*', got '" + type + "'");
                default -> queueInline(line.text());
            }
        }
    }

    /** Queues an inline command without reserving memory. Skips a blank line, and throws for a line of HTTP. */
    private void queueInline(String text) throws ProtocolException {
        if (text.isBlank()) {
            return;
        }
        if (HttpLine.is(text)) {
            throw new HttpException(text);
        }
        complete.add(new RawRequest(InlineWords.split(text), null, text.length(), 0));
    }

    /**
     * Begins a request of {@code count} words. A count below 1 yields no request. Throws above {@code MAX_WORDS}, or
     * above {@code STRANGER_WORDS} in a restricted reader.
     */
    private void startCommand(long count) throws ProtocolException {
        if (count > MAX_WORDS) {
            throw new ProtocolException("Protocol error: an array of " + count + " words, the limit is " + MAX_WORDS);
        }
        if (restricted && count > STRANGER_WORDS) {
            throw new ProtocolException(ErrorWords.UNAUTHENTICATED + " multibulk length");
        }
        wordsMissing = (int) Math.max(0, count);
        words = new ArrayList<>(Math.min(wordsMissing, 16)); // a declared count is not yet a reason to take memory
        bytes = 0;
        refusal = null;
    }

    /**
     * Begins a bulk string, and adds its size to {@code bytes}. The string is skipped if the request is already
     * refused, or if {@code reserveOrRefuse} refuses it now. A length that is negative, above {@code MAX_WORD_BYTES} or
     * beyond a restricted client's limit throws instead.
     */
    private void startWord(long length) throws ProtocolException {
        if (length < 0 || length > MAX_WORD_BYTES) {
            throw new ProtocolException("Protocol error: invalid bulk length");
        }
        bytes += length + Limits.ARGUMENT_OVERHEAD;
        if (restricted && bytes > STRANGER_BYTES) {
            throw new ProtocolException(ErrorWords.UNAUTHENTICATED + " bulk length");
        }
        if (refusal == null) {
            reserveOrRefuse(length);
        }
        word = refusal == null ? new byte[(int) length] : DISCARDED;
        wordLeft = (int) length + WORD_END.length;
    }

    /**
     * Reserves memory for a word of {@code length} bytes, or refuses the request if it exceeds a limit. It also refuses
     * if {@code budget} has no room. A request reserves nothing until its {@code heapBytes} exceed
     * {@code ReadBudget.SMALL_BYTES}, and then reserves them all, including those of its earlier words.
     */
    private void reserveOrRefuse(long length) {
        if (length > Limits.VALUE_BYTES) {
            refuse(KvReply.Code.TOOLARGE, "an argument of " + length + " bytes, the limit is " + Limits.VALUE_BYTES);
        } else if (!words.isEmpty() && words.size() + wordsMissing > Limits.ARGUMENTS + Limits.ENVELOPE_WORDS) {
            refuse(KvReply.Code.TOOLARGE,
                (words.size() + wordsMissing - 1) + " arguments, the limit is " + Limits.ARGUMENTS);
        } else if (bytes > Limits.COMMAND_BYTES + Limits.ENVELOPE_BYTES) {
            refuse(KvReply.Code.TOOLARGE, Command.tooLong());
        } else if (heapBytes() > ReadBudget.SMALL_BYTES) {
            final int more = heapBytes() - reserved;
            if (budget.reserve(more)) {
                reserved += more;
            } else {
                refuse(KvReply.Code.OVERLOADED, "too many large commands are under way at this node; not executed");
            }
        }
    }

    /** Estimates the heap bytes of the current request, including the word that has just begun. */
    private int heapBytes() {
        return (int) bytes + WORD_OVERHEAD_BYTES * words.size();
    }

    /** Keeps the word unless the request is refused, and queues the request after its last word. */
    private void endWord(byte[] whole) {
        word = DISCARDED; // held by its command alone from here on
        if (refusal == null) {
            words.add(whole);
        }
        if (--wordsMissing == 0) {
            finish();
        }
    }

    /** Queues the current request, which takes over the reservation. A refused one has the size 0. */
    private void finish() {
        complete.add(refusal == null
            ? new RawRequest(words, null, (int) bytes, reserved)
            : new RawRequest(words, refusal, 0, 0));
        reserved = 0; // the request now owns the reservation
        words = new ArrayList<>();
    }

    /**
     * Records the refusal of the current request, and drops all its words except the name. It releases the request's
     * memory, and drops an overlong name too.
     */
    private void refuse(KvReply.Code code, String message) {
        refusal = new KvReply.Failure(code, message);
        words = new ArrayList<>(words.stream().limit(1).filter(name -> name.length <= Limits.ENVELOPE_BYTES).toList());
        budget.release(reserved);
        reserved = 0;
    }
}
