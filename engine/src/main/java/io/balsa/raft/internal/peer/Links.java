package io.balsa.raft.internal.peer;

import java.util.Arrays;

import io.balsa.raft.core.Rows;

/**
 * Tracks each peer's incarnation. An <i>incarnation</i>, also called a run or boot, lasts from one start of a node to
 * its stop. The upper 32 bits of its id count the starts. A frame names the incarnations of its sender and its
 * receiver, so one from before a restart of either side is dropped: a network may keep a frame for seconds.
 *
 * <p>The handshake tells the incarnation. Before the first handshake, so does any frame that names this member's
 * present incarnation. Afterwards only a handshake does, because other frames lack the
 * {@linkplain io.balsa.raft.core.Configuration#knowsStoreOf storage id}: a late one from before a wipe would look like
 * a newer incarnation.
 *
 * <p>It also tracks each peer's promises: its highest term, and the durable index that it reported in that term. A
 * later incarnation that recovered less runs on an older copy of the directory, and has forgotten votes or entries.
 * This member drops the frames of such an <i>older copy</i>, and marks it as one in the handshakes that it sends there.
 * There are no false alarms, since terms never fall and acknowledged entries stay within their term. A member that
 * missed those promises, or has restarted since, cannot detect the copy; votes that the copy grants before its
 * detection count.
 */
public final class Links implements Rows.Table {
    /** Stands for an incarnation or a storage id that is not known yet. */
    public static final long UNKNOWN = 0;
    /**
     * Stands for a recovered term or index that the peer does not vouch for, as when it has lost data or is joining. It
     * is above every promise, so it never marks the peer as an older copy.
     */
    public static final long NO_CLAIM = Long.MAX_VALUE;

    /** Holds the address that each peer advertised in its last handshake, or an empty string. */
    public final String[] advertised = new String[Rows.MAX];
    private final Rows rows;
    private final long[] boot = new long[Rows.MAX];
    private final long[] storeId = new long[Rows.MAX];
    private final long[] promisedTerm = new long[Rows.MAX];
    private final long[] promisedIndex = new long[Rows.MAX];
    private final boolean[] olderCopy = new boolean[Rows.MAX];
    /** Records for each peer whether it has answered the handshake, which ends the repeats. */
    private final boolean[] answered = new boolean[Rows.MAX];
    private final long[] handshakeSentNs = new long[Rows.MAX];
    private final long[] heardNs = new long[Rows.MAX];
    private final long[] roundTripNs = new long[Rows.MAX];
    private final boolean[] addressWithheld = new boolean[Rows.MAX];
    private final long ownBoot;
    private final long handshakeIntervalNs;
    private final long startNs;

    public Links(Rows rows, long ownBoot, long handshakeIntervalNs, long nowNs) {
        this.rows = rows;
        this.ownBoot = ownBoot;
        this.handshakeIntervalNs = handshakeIntervalNs;
        startNs = nowNs;
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        advertised[row] = "";
        boot[row] = UNKNOWN;
        storeId[row] = UNKNOWN;
        promisedTerm[row] = 0;
        promisedIndex[row] = 0;
        olderCopy[row] = false;
        answered[row] = false;
        handshakeSentNs[row] = startNs - handshakeIntervalNs;
        heardNs[row] = startNs;
        roundTripNs[row] = 0;
        addressWithheld[row] = false;
    }

    /** Returns the id of this member's present incarnation. */
    public long ownBoot() {
        return ownBoot;
    }

    public Rows rows() {
        return rows;
    }

    /** Returns the {@linkplain Rows row} of this peer, or -1 if it has none. */
    public int rowOf(int nodeId) {
        return rows.rowOf(nodeId);
    }

    public int id(int row) {
        return rows.id(row);
    }

    public boolean isFree(int row) {
        return rows.isFree(row);
    }

    /** Returns the id of the present incarnation of the peer in {@code row}, or {@link #UNKNOWN}. */
    public long boot(int row) {
        return boot[row];
    }

    /** Returns this peer's storage id; {@link #UNKNOWN} before its first handshake. */
    public long storeId(int row) {
        return storeId[row];
    }

    /**
     * Returns whether this peer can be sent other messages than handshakes. That requires that its incarnation is
     * known, and that it is no older copy.
     */
    public boolean isKnown(int row) {
        return boot[row] != UNKNOWN && !olderCopy[row];
    }

    /** Returns whether this peer has recovered less than it once promised. */
    public boolean isOlderCopy(int row) {
        return olderCopy[row];
    }

    /** Returns whether the transport has yet to be told of this peer, so that it takes no frames for it. */
    public boolean isAddressWithheld(int row) {
        return addressWithheld[row];
    }

    /** Sets {@link #isAddressWithheld} for the peer with this id, if it has a row. */
    public void setAddressWithheld(int nodeId, boolean isWithheld) {
        final int row = rowOf(nodeId);
        if (row >= 0) {
            addressWithheld[row] = isWithheld;
        }
    }

    /** Returns the round trip to this peer; 0 if unknown. */
    public long roundTripNs(int row) {
        return roundTripNs[row];
    }

    /** Replaces the round trip to this peer with {@code measuredNs}, without smoothing. */
    public void onRoundTrip(int row, long measuredNs) {
        roundTripNs[row] = measuredNs;
    }

    /** Notes a frame to this member's present incarnation, which proves that the peer hears it. */
    public void heard(int row, long nowNs) {
        heardNs[row] = nowNs;
    }

    /** Returns when this peer was last heard, or {@code startNs} if it never was. */
    long heardNs(int row) {
        return heardNs[row];
    }

    /** Returns whether this peer has sent nothing to this member's present incarnation for {@code timeoutNs}. */
    public boolean isSilent(int row, long timeoutNs, long nowNs) {
        return nowNs - heardNs[row] >= timeoutNs;
    }

    /**
     * Records that this peer is in {@code term}, and that its log is durable up to that index. An earlier term is
     * ignored, and so is a lower index in the same term.
     */
    public void recordPromise(int row, long term, long durableIndex) {
        if (term > promisedTerm[row]) {
            promisedTerm[row] = term;
            promisedIndex[row] = durableIndex;
        } else if (term == promisedTerm[row] && durableIndex > promisedIndex[row]) {
            promisedIndex[row] = durableIndex;
        }
    }

    /** Returns the durable index that this peer has reported in {@code term} if that is its highest term, or else 0. */
    public long promisedIndex(int row, long term) {
        return promisedTerm[row] == term ? promisedIndex[row] : 0;
    }

    /**
     * Returns whether a frame names the present incarnations of both sides, and its sender is no older copy. Before the
     * peer's first handshake, the call first adopts a newer {@code fromBoot} if {@code toBoot} is {@code ownBoot}.
     */
    public boolean admitFrame(int row, long fromBoot, long toBoot) {
        if (toBoot != ownBoot) {
            return false;
        }
        if (storeId[row] == UNKNOWN && fromBoot > boot[row]) {
            boot[row] = fromBoot;
        }
        return fromBoot == boot[row] && !olderCopy[row];
    }

    /**
     * Learns the peer's incarnation and storage id, and whether it is an older copy. A new incarnation with another
     * storage id, or with {@code NO_CLAIM} as its term, is freed from the old promises. A handshake that names
     * {@code ownBoot} ends the repeats, unless it comes from an older copy.
     *
     * @param keptTerm,keptIndex the term and the last index that the peer recovered at its start; {@link #NO_CLAIM} for
     *                           what it knows to be lost
     * @return false for a handshake from or to a former incarnation
     */
    public boolean onHello(int row, long fromBoot, long toBoot, long fromStore, long keptTerm, long keptIndex,
                           String says) {
        final boolean toFormerRun = toBoot != UNKNOWN && toBoot != ownBoot;
        if (toFormerRun || isFormerRun(row, fromBoot, fromStore)) {
            return false;
        }
        if (fromBoot != boot[row]) { // only the promises of former incarnations must have been recovered
            if (fromStore != storeId[row] || keptTerm == NO_CLAIM) {
                promisedTerm[row] = 0;
                promisedIndex[row] = 0;
            }
            olderCopy[row] = keptTerm < promisedTerm[row]
                || (keptTerm == promisedTerm[row] && keptIndex < promisedIndex[row]);
        }
        boot[row] = fromBoot;
        storeId[row] = fromStore;
        advertised[row] = says;
        answered[row] |= toBoot == ownBoot && !olderCopy[row];
        return true;
    }

    /**
     * Returns whether a later incarnation with this storage id is known. Another id means a wipe or a replacement. A
     * different incarnation with the same count of starts also gives true.
     */
    public boolean isFormerRun(int row, long fromBoot, long fromStore) {
        return fromStore == storeId[row] && isNoLaterRun(fromBoot, boot[row]);
    }

    /**
     * Returns whether {@code boot} differs from {@code known} without being later. Two incarnations with the same count
     * run on two copies of one directory.
     */
    public static boolean isNoLaterRun(long boot, long known) {
        return boot != known && boot >>> 32 <= known >>> 32;
    }

    /**
     * Returns whether the caller must send this peer a handshake now, and if so counts it as sent. Handshakes repeat
     * until the peer's own names this member's present incarnation. Only then has the peer compared that incarnation
     * with the promises that it remembers.
     */
    public boolean claimDueHandshake(int row, long nowNs) {
        return !answered[row] && claimHandshake(row, nowNs);
    }

    /** Marks the handshake with this peer as unanswered, so that {@code claimDueHandshake} asks for it again. */
    public void repeatHandshake(int row) {
        answered[row] = false;
    }

    /** Marks the handshakes with all peers as unanswered. Call it when their content has changed. */
    public void repeatHandshake() {
        Arrays.fill(answered, false);
    }

    /** Returns when the next handshake is due, or {@code Long.MAX_VALUE} if all peers have answered. */
    public long handshakeDueNs() {
        long dueNs = Long.MAX_VALUE;
        for (int row = 0; row < rows.count(); row++) {
            dueNs = isFree(row) || answered[row] ? dueNs : Math.min(dueNs, nextHandshakeNs(row));
        }
        return dueNs;
    }

    /** Returns whether the rate limit allows a handshake to this peer now, and if so counts it as sent. */
    public boolean claimHandshake(int row, long nowNs) {
        if (nowNs < nextHandshakeNs(row)) {
            return false;
        }
        handshakeSentNs[row] = nowNs;
        return true;
    }

    private long nextHandshakeNs(int row) {
        return handshakeSentNs[row] + handshakeIntervalNs + roundTripNs[row];
    }
}
