package io.balsa.kv.command;

import io.balsa.kv.data.ValueType;

/**
 * Holds the options of SCAN, HSCAN, SSCAN and ZSCAN.
 *
 * @param type in upper case; null for any
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record ScanOptions(byte[] pattern, long count, String type, boolean namesOnly) {
    private static final int DEFAULT_COUNT = 10;

    /** Reads the options of a scan over a value of this type, or over the keys for null. */
    static ScanOptions read(Words words, ValueType scanned) {
        byte[] pattern = {'*'};
        long count = DEFAULT_COUNT;
        String type = null;
        boolean namesOnly = scanned == ValueType.SET;
        while (words.left() > 0) {
            if (words.take("MATCH")) {
                pattern = words.next();
            } else if (words.take("COUNT")) {
                count = Words.integer(words.next());
                Words.require(count > 0);
            } else if (scanned == null && words.take("TYPE")) {
                type = words.option();
            } else {
                Words.require(scanned == ValueType.HASH && words.take("NOVALUES"));
                namesOnly = true;
            }
        }
        return new ScanOptions(pattern, count, type, namesOnly);
    }

    static long cursor(byte[] text) {
        return Words.atLeast(0, text, "invalid cursor");
    }
}
