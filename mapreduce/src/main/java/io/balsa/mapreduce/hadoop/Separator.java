package io.balsa.mapreduce.hadoop;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/** Finds the ends of fields in a line. */
public final class Separator {
    static final Separator TAB = new Separator("\t");

    private final byte[] bytes;

    Separator(String text) {
        bytes = text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the separator itself, which the caller must only read. */
    public byte[] bytes() {
        return bytes;
    }

    /** Returns the index behind the separator if it stands at {@code at}, else {@code at}. */
    public int skip(byte[] line, int at, int to) {
        final int end = at + bytes.length;
        return end <= to && line[at] == bytes[0] && Arrays.equals(line, at, end, bytes, 0, bytes.length) ? end : at;
    }

    /** Returns where the first so many fields end: at a separator, or at {@code to} if the line has too few. */
    public int endOf(int fields, byte[] line, int from, int to) {
        int left = fields;
        int at = from;
        while (at <= to - bytes.length) {
            if (skip(line, at, to) == at) {
                at++;
            } else if (--left == 0) {
                return at;
            } else {
                at += bytes.length;
            }
        }
        return to;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Separator same && Arrays.equals(bytes, same.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
