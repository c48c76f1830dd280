package io.balsa.aeron;

import org.jspecify.annotations.NullMarked;

/**
 * Tells which cluster key a process uses, and how many datagrams it has dropped since its start. Holds no secret.
 *
 * @param key         {@link ClusterKey#fingerprints()}, or {@code none}
 * @param unsealed    the datagrams that were not encrypted
 * @param wrongKey    the handshakes under a key that this process lacks
 * @param damaged     the datagrams that were truncated, altered or forged
 * @param stale       the datagrams that came twice or belonged to no current session; a few follow every restart
 * @param misdirected the datagrams from a holder of the key other than the node expected at that address
 */
@NullMarked
public record SealStatus(String key, long unsealed, long wrongKey, long damaged, long stale, long misdirected) {
    /** Describes a process that has no key and has dropped nothing. */
    public static final SealStatus NONE = new SealStatus("none", 0, 0, 0, 0, 0);

    /** Returns the total number of dropped datagrams. */
    public long dropped() {
        return unsealed + wrongKey + damaged + stale + misdirected;
    }

    /**
     * Returns this {@code key} with the sums of these counts and those of {@code other}, another port of the same
     * process.
     */
    public SealStatus plus(SealStatus other) {
        return new SealStatus(key, unsealed + other.unsealed, wrongKey + other.wrongKey, damaged + other.damaged,
            stale + other.stale, misdirected + other.misdirected);
    }

    /** Returns one line for an operator. */
    public String describe() {
        return "cluster key " + key + "; datagrams dropped: " + (dropped() == 0 ? "0"
            : unsealed + " unsealed, " + wrongKey + " wrong key, " + damaged + " damaged, " + stale + " stale, "
                + misdirected + " misdirected");
    }
}
