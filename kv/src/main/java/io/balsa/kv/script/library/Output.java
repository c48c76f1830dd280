package io.balsa.kv.script.library;

import io.balsa.kv.script.lua.Budget;

/** Builds a string, and counts its memory before it grows. */
final class Output {
    /** The builder's array may be twice as long as its content, and the string is a copy. */
    private static final long COPIES = 3;

    private final StringBuilder text = new StringBuilder();
    private final Budget budget;

    Output(Budget budget) {
        this.budget = budget;
        budget.allocateString(0);
    }

    Output add(String part) {
        budget.allocate(COPIES * part.length());
        text.append(part);
        return this;
    }

    Output addByte(int value) {
        budget.allocate(COPIES);
        text.append((char) (value & 0xFF));
        return this;
    }

    /** Adds the low bytes of a number; bytes beyond the eighth are zero. */
    Output addInteger(long value, int size, boolean bigEndian) {
        for (int i = 0; i < size; i++) {
            final int place = bigEndian ? size - 1 - i : i;
            addByte(place < Long.BYTES ? (int) (value >>> 8 * place) : 0);
        }
        return this;
    }

    int length() {
        return text.length();
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
