package io.balsa.kv.resp;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/** Cuts a stream of replies into lines and bulk strings. A call that times out can be repeated, and loses nothing. */
final class ReplyInput {
    private static final int READ_BYTES = 16 << 10;
    /** The most bytes allocated before a string arrives, since its declared length may be wrong. */
    private static final int FIRST_BYTES = 64 << 10;
    /** The factor by which a string's array grows. It is large, so that little of a long string is copied twice. */
    private static final int GROWTH = 16;
    private static final String TYPES = "+-:$*";
    private static final byte[] STRING_END = {'\r', '\n'};

    private final InputStream in;
    private final byte[] buffer = new byte[READ_BYTES];
    private int position;
    private int limit;
    private long bytesRead;
    private final LineBuffer line = new LineBuffer();
    private boolean hasWholeLine;
    /** The string that is being read, or null. */
    private byte[] string;
    /** The length of the current string, as its header gave it. */
    private long declared;
    /** How many leading bytes of the current string are returned; the rest is skipped. */
    private int kept;
    /** Counts the bytes of the string that have come, and those of its line end. */
    private long taken;

    ReplyInput(InputStream in) {
        this.in = in;
    }

    /** Returns the total bytes read from the stream, including those that are buffered and not yet consumed. */
    long bytesRead() {
        return bytesRead;
    }

    /**
     * Waits for the next line, and returns it without its CRLF, in a buffer that the next call reuses. Throws a
     * {@code ProtocolException} if the line lacks a type marker of RESP2 or the CR, or is too long.
     */
    LineBuffer line() throws IOException {
        if (hasWholeLine) {
            hasWholeLine = false;
            line.clear();
        }
        while (!hasWholeLine) {
            fill();
            if (line.length() == 0 && TYPES.indexOf(buffer[position]) < 0) { // a line end may never come
                throw new ProtocolException("Protocol error: a reply that is not RESP2");
            }
            int end = position;
            while (end < limit && buffer[end] != '\n') {
                end++;
            }
            line.add(buffer, position, end - position);
            hasWholeLine = end < limit;
            position = hasWholeLine ? end + 1 : end;
        }
        if (!line.end()) {
            throw new ProtocolException("Protocol error: a line that ends without a carriage return");
        }
        return line;
    }

    /** Begins a string of {@code length} bytes, of which those beyond {@code mostKept} are skipped. */
    void beginString(long length, int mostKept) {
        declared = length;
        kept = (int) Math.min(length, mostKept);
        taken = 0;
        string = new byte[Math.min(kept, FIRST_BYTES)];
    }

    /** Tells whether a string was begun that {@code string} has yet to return. */
    boolean isInString() {
        return string != null;
    }

    /**
     * Reads the rest of the string that was begun and its CRLF, and returns the {@code kept} bytes. Throws a
     * {@code ProtocolException} if other bytes stand in the CRLF's place.
     */
    byte[] string() throws IOException {
        while (taken < declared) {
            fill();
            final int count = (int) Math.min(declared - taken, limit - position);
            if (taken < kept) {
                final int filled = (int) Math.min(taken + count, kept);
                if (filled > string.length) {
                    string = Arrays.copyOf(string, Math.min(kept, GROWTH * filled));
                }
                System.arraycopy(buffer, position, string, (int) taken, filled - (int) taken);
            }
            position += count;
            taken += count;
        }
        for (; taken < declared + STRING_END.length; taken++) {
            fill();
            if (buffer[position++] != STRING_END[(int) (taken - declared)]) {
                throw new ProtocolException("Protocol error: a string is longer than its length says");
            }
        }
        final byte[] whole = string;
        string = null;
        return whole;
    }

    /** Blocks until {@code buffer} has an unread byte. Throws {@code EOFException} at the end of the stream. */
    private void fill() throws IOException {
        while (position == limit) {
            final int length = in.read(buffer);
            if (length < 0) {
                throw new EOFException("the node closed the connection");
            }
            bytesRead += length;
            position = 0;
            limit = length;
        }
    }
}
