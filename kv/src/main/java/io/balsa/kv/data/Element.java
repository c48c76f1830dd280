package io.balsa.kv.data;

import java.util.Arrays;

/** Holds a field of a hash with its value, a member of a set, or a member of a sorted set with its score. */
public final class Element {
    /** What a member of a plain set counts in ZUNION and ZINTER. */
    static final double PLAIN_SCORE = 1;

    private final int bucket;
    private final byte[] name;
    private final byte[] value;
    private final double score;

    private Element(int bucket, byte[] name, byte[] value, double score) {
        this.bucket = bucket;
        this.name = name;
        this.value = value;
        this.score = score == 0 ? 0 : score; // -0 and 0 are one score
    }

    public static Element member(byte[] name) {
        return scored(name, PLAIN_SCORE);
    }

    public static Element field(byte[] name, byte[] value) {
        return new Element(bucketOf(name), name, value, PLAIN_SCORE);
    }

    /** Returns a member of a sorted set. The caller has refused NaN. */
    public static Element scored(byte[] name, double score) {
        return new Element(bucketOf(name), name, null, score);
    }

    private static int bucketOf(byte[] name) {
        return (int) (Digest.of(name) >>> (Integer.SIZE + 1));
    }

    public Element withScore(double other) {
        return new Element(bucket, name, value, other);
    }

    /** Returns 31 bits of the name's digest. Tables are ordered by them, so they serve as the cursor of a scan. */
    public int bucket() {
        return bucket;
    }

    public byte[] name() {
        return name;
    }

    /** Returns the value of a field; null for a member. */
    public byte[] value() {
        return value;
    }

    public double score() {
        return score;
    }

    /** Compares in the order of an {@link ElementTable}. Elements of one name are equal in it. */
    public static int compareByBucket(Element a, Element b) {
        return a.bucket == b.bucket ? Arrays.compareUnsigned(a.name, b.name) : Integer.compare(a.bucket, b.bucket);
    }

    static int compareByScore(Element a, Element b) {
        return a.score == b.score ? Arrays.compareUnsigned(a.name, b.name) : Double.compare(a.score, b.score);
    }

    long digest() {
        return Digest.of(Digest.of(name, value), Double.doubleToLongBits(score));
    }

    /** Returns what it takes outside a run, without its node. */
    long heapBytes() {
        final HeapCost cost = HeapCost.HERE;
        return cost.object(2, Integer.BYTES + Double.BYTES) + cost.array(name.length)
            + (value == null ? 0 : cost.array(value.length));
    }
}
