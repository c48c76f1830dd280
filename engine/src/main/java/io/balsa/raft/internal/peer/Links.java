package io.balsa.raft.internal.peer;

import java.util.Arrays;

import io.balsa.raft.core.Rows;

/**
 * Which run of which process is at the other end, one row per peer. A frame names the run it comes from and the run it
 * is meant for, so that a message from before a restart, of either side, is told apart and dropped: a network may keep
 * one for seconds.
 *
 * <p>A run is learnt from its {@code Hello}. Before the first one, a frame that names our present run tells it as well,
 * since its sender has heard us; after it only the next one does, because a frame does not say which store it is of: a
 * late one from before a server was wiped would look like a newer run.
 *
 * <p>It is remembered, too, what the store at the other end has promised: the highest term it spoke in, and how much of
 * the log it said it held durably in that term. A later run that kept less is one of an older copy, and has forgotten
 * votes or entries: its frames fit no more, so that none of its votes is counted here, and it is told. Terms never
 * fall, and within one term nothing that was acknowledged is cut off, so no other run is taken for that. A server that
 * was told nothing in those runs, or has been restarted since, cannot tell; what a copy grants before it hears from one
 * that can is granted.
 */
public final class Links implements Rows.Table {
    /** No run has been heard yet. */
    public static final long UNKNOWN = 0;
    /** For a term or an index kept: the store knows that it lost something, and does not count. */
    public static final long NO_CLAIM = Long.MAX_VALUE;

    public final String[] advertised = new String[Rows.MAX];
    private final Rows rows;
    private final long[] boot = new long[Rows.MAX];
    private final long[] storeId = new long[Rows.MAX];
    private final long[] promisedTerm = new long[Rows.MAX];
    private final long[] promisedIndex = new long[Rows.MAX];
    private final boolean[] olderCopy = new boolean[Rows.MAX];
    private final boolean[] answered = new boolean[Rows.MAX];
    private final long[] handshakeSentNs = new long[Rows.MAX];
    private final long[] heardNs = new long[Rows.MAX];
    private final long[] roundTripNs = new long[Rows.MAX];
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
    }

    public long ownBoot() {
        return ownBoot;
    }

    public Rows rows() {
        return rows;
    }

    public int rowOf(int nodeId) {
        return rows.rowOf(nodeId);
    }

    public int id(int row) {
        return rows.id(row);
    }

    public boolean isFree(int row) {
        return rows.isFree(row);
    }

    public long boot(int row) {
        return boot[row];
    }

    /** The store whose run that is, {@link #UNKNOWN} before its first greeting. */
    public long storeId(int row) {
        return storeId[row];
    }

    /** Whether it makes sense to say anything but a greeting to this peer. */
    public boolean isKnown(int row) {
        return boot[row] != UNKNOWN && !olderCopy[row];
    }

    /** Whether the present run has kept less than its store once promised. */
    public boolean isOlderCopy(int row) {
        return olderCopy[row];
    }

    /** Of the path to this peer, 0 if unknown. */
    public long roundTripNs(int row) {
        return roundTripNs[row];
    }

    public void onRoundTrip(int row, long measuredNs) {
        roundTripNs[row] = measuredNs;
    }

    /** This peer has spoken to our present run, so it hears us. */
    public void heard(int row, long nowNs) {
        heardNs[row] = nowNs;
    }

    long heardNs(int row) {
        return heardNs[row];
    }

    /** Whether this peer has not spoken to our present run for {@code timeoutNs}, though it may greet any run. */
    public boolean isSilent(int row, long timeoutNs, long nowNs) {
        return nowNs - heardNs[row] >= timeoutNs;
    }

    /** The present run of this peer says it is in {@code term}, and holds our log or its own durably up to there. */
    public void promises(int row, long term, long durableIndex) {
        if (term > promisedTerm[row]) {
            promisedTerm[row] = term;
            promisedIndex[row] = durableIndex;
        } else if (term == promisedTerm[row] && durableIndex > promisedIndex[row]) {
            promisedIndex[row] = durableIndex;
        }
    }

    /** Up to where this peer has said in this term that its log is durable; 0 if it has said nothing. */
    public long promisedIndex(int row, long term) {
        return promisedTerm[row] == term ? promisedIndex[row] : 0;
    }

    /** Whether a message from run {@code fromBoot} to run {@code toBoot} belongs to the present. May learn the run. */
    public boolean fits(int row, long fromBoot, long toBoot) {
        if (toBoot != ownBoot) {
            return false;
        }
        if (storeId[row] == UNKNOWN && fromBoot > boot[row]) {
            boot[row] = fromBoot;
        }
        return fromBoot == boot[row] && !olderCopy[row];
    }

    /**
     * Learns which run and store is at the other end, and whether it is an older copy.
     *
     * @param keptTerm,keptIndex the term that the store was in, and the index at which its log ended, when this run
     *                           opened it; {@link #NO_CLAIM} for what it knows that it lost
     * @return whether the greeting was news or repeats what we know; false for one from a former run
     */
    public boolean onHello(int row, long fromBoot, long toBoot, long fromStore, long keptTerm, long keptIndex,
                           String says) {
        final boolean toFormerRun = toBoot != UNKNOWN && toBoot != ownBoot;
        if (toFormerRun || isFormerRun(row, fromBoot, fromStore)) {
            return false;
        }
        if (fromBoot != boot[row]) { // what this very run has promised since, it need not have kept when it began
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

    /** Whether a later run of this store is known. Another store under the same id is a wiped or replaced server. */
    public boolean isFormerRun(int row, long fromBoot, long fromStore) {
        return fromStore == storeId[row] && isNoLaterRun(fromBoot, boot[row]);
    }

    /**
     * Whether {@code boot} is not a later run of the same store than {@code known}. Two different runs that count alike
     * are those of two copies of one directory.
     */
    public static boolean isNoLaterRun(long boot, long known) {
        return boot != known && boot >>> 32 <= known >>> 32;
    }

    /**
     * Whether to greet this peer now: at intervals, until it greets our present run by name. Only then it has compared
     * this run with what it remembers of us.
     */
    public boolean handshakeIsDue(int row, long nowNs) {
        return !answered[row] && mayHandshake(row, nowNs);
    }

    /** This peer is to be greeted until it answers. */
    public void repeatHandshake(int row) {
        answered[row] = false;
    }

    /** What this node says of itself has changed: all peers are to hear it. */
    public void repeatHandshake() {
        Arrays.fill(answered, false);
    }

    /** When {@link #handshakeIsDue} for some peer. */
    public long handshakeDueNs() {
        long dueNs = Long.MAX_VALUE;
        for (int row = 0; row < rows.count(); row++) {
            dueNs = isFree(row) || answered[row] ? dueNs : Math.min(dueNs, nextHandshakeNs(row));
        }
        return dueNs;
    }

    /** HandshakeReceiver to one peer are spaced out; true means that one goes out now. */
    public boolean mayHandshake(int row, long nowNs) {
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
