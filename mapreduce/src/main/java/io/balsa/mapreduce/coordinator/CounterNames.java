package io.balsa.mapreduce.coordinator;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Keeps the names of one job's counters, each once and under a number. It only grows, so all states of the job share
 * it. The numbers are this process's own: neither a digest nor a snapshot depends on them. Any thread.
 *
 * <p>A name takes less room here than in any map of strings. So a log that has filled the heap of an earlier version
 * can be replayed, even if no two tasks share a name.
 */
final class CounterNames {
    private static final int FREE = 0;

    private final List<byte[]> names = new ArrayList<>();
    /** A hash table of numbers plus one, at most three quarters full. */
    private int[] table = new int[4];
    private long bytes;

    /** Returns the number of a name, which is added if it is new. Numbers count from 0. */
    synchronized int add(String name) {
        final byte[] text = name.getBytes(UTF_8);
        final int place = placeOf(text);
        if (table[place] != FREE) {
            return table[place] - 1;
        }
        names.add(text);
        bytes += text.length;
        table[place] = names.size();
        if (names.size() > table.length / 4 * 3) {
            table = new int[2 * table.length];
            for (int number = 0; number < names.size(); number++) {
                table[placeOf(names.get(number))] = number + 1;
            }
        }
        return names.size() - 1;
    }

    synchronized boolean has(String name) {
        return table[placeOf(name.getBytes(UTF_8))] != FREE;
    }

    synchronized String get(int number) {
        return new String(names.get(number), UTF_8);
    }

    synchronized int count() {
        return names.size();
    }

    /** Returns the length of all names in UTF-8. */
    synchronized long bytes() {
        return bytes;
    }

    private int placeOf(byte[] text) {
        final int mask = table.length - 1;
        int place = (int) Mix.of(text) & mask;
        while (table[place] != FREE && !Arrays.equals(names.get(table[place] - 1), text)) {
            place = (place + 1) & mask;
        }
        return place;
    }
}
