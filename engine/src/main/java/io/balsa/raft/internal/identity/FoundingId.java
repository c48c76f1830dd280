package io.balsa.raft.internal.identity;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Membership;

/**
 * Keeps apart the groups that were founded under one cluster id, by the {@linkplain Membership#founding() id of their
 * founding}. Each handshake states that id, or none. These invariants hold:
 *
 * <ul>
 * <li>This member's id is that of its committed membership. Until it knows one, it is the id in its
 * {@link FoundingNote}, or else that of the first leader which it follows. So within one run a newcomer never
 * mixes two logs.
 * <li>Without an id, it presumes that of its newest membership. That entry may yet be replaced, so it states none, and
 * accepts another id once a directory that the entry lists has stated it.
 * <li>The note gets an id only once its entry is forced here. A group that counts entries in memory can lose an
 * unforced one, and then draws another id.
 * <li>A handshake with another id is refused, and a member with an id learns a peer's incarnation only from an accepted
 * handshake. All other frames name both incarnations, so the refusal of either side stops them in both directions.
 * <li>A peer that passed while either side had no id is judged again as soon as both have one.
 * </ul>
 */
public final class FoundingId implements Rows.Table {
    private static final long NONE = Membership.NO_FOUNDING;

    private final RaftCore core;
    private final Configurations configurations;
    private final Links links;
    private final FoundingNote note;
    /** The id that the present incarnation of each peer has stated, by {@linkplain Rows row}. */
    private final long[] stated = new long[Rows.MAX];
    /** The incarnation that has lost each row. A handshake from before it knew its id may still arrive. */
    private final long[] expelledBoot = new long[Rows.MAX];
    private long own;

    public FoundingId(RaftCore core, Configurations configurations, Links links, FoundingNote note) {
        this.core = core;
        this.configurations = configurations;
        this.links = links;
        this.note = note;
        own = note.get().id();
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        stated[row] = NONE;
        expelledBoot[row] = Links.UNKNOWN;
    }

    /** Returns this member's id, or {@link Membership#NO_FOUNDING}. */
    long get() {
        learn();
        return own;
    }

    /** Returns this member's id, or else that of its newest membership. */
    long presumed() {
        return own != NONE ? own : ((Members) configurations.newest()).membership().founding();
    }

    /**
     * Returns the id for a membership that lacks one: that of this member or of a voter, or else {@code drawn}. An
     * unsafe recovery can lose the entry with the id while notes keep it, and their members would refuse a new one.
     */
    long choose(long drawn) {
        long id = get();
        for (long rest = core.voterRows(); rest != 0 && id == NONE; rest &= rest - 1) {
            id = stated[Long.numberOfTrailingZeros(rest)];
        }
        return id == NONE ? drawn : id;
    }

    /** Stores the id of the committed membership, if the log is forced that far. Called in every cycle. */
    public void keep(long forcedIndex) {
        final long index = configurations.committedIndex(core.commitIndex());
        final long id = idAt(index);
        if (id != NONE && id != note.get().id()) {
            adopt(id);
            if (index <= forcedIndex) {
                note.setId(id);
                note.keep();
            }
        }
    }

    private void learn() {
        adopt(idAt(configurations.committedIndex(core.commitIndex())));
    }

    private long idAt(long index) {
        return ((Members) configurations.at(index)).membership().founding();
    }

    /** Takes the id of this peer, which has sent an AppendEntries, if this member has none and follows it. */
    public void onAppend(int row) {
        if (own == NONE && core.leaderId() == links.id(row)) {
            adopt(stated[row]);
        }
    }

    private void adopt(long id) {
        if (id != NONE && id != own) {
            own = id;
            for (int row = 0; row < links.rows().count(); row++) {
                if (isOther(stated[row])) {
                    expel(row);
                }
            }
            links.repeatHandshake();
        }
    }

    private boolean isOther(long id) {
        return own != NONE && id != NONE && id != own;
    }

    /** Returns whether {@code id} differs from the presumed one, and no accepted peer has stated it. */
    private boolean contradictsLog(long id) {
        boolean isKnown = id == NONE || presumed() == NONE || id == presumed();
        for (int row = 0; row < links.rows().count(); row++) {
            isKnown |= stated[row] == id;
        }
        return !isKnown;
    }

    private void expel(int row) {
        expelledBoot[row] = links.boot(row);
        stated[row] = NONE;
        links.clear(row);
    }

    /**
     * Returns whether to refuse a handshake of the incarnation {@code boot} that states {@code id}. That incarnation
     * loses the row if it holds it, and any other holder keeps it.
     *
     * @param row that of the sender's node id, or -1
     * @param isListed whether the newest membership lists the sender's storage id
     */
    boolean checkRefusal(int row, long boot, long id, boolean isListed) {
        learn();
        final boolean isForeign = isOther(id) || (own == NONE && !isListed && contradictsLog(id));
        if (row >= 0 && isForeign && boot == links.boot(row)) {
            expel(row);
        }
        return isForeign || (row >= 0 && id == NONE && boot != Links.UNKNOWN && boot == expelledBoot[row]);
    }

    /** Remembers the id in an accepted handshake. A late one of the same incarnation may lack it. */
    void onHello(int row, boolean isNewBoot, long id) {
        if (isNewBoot || id != NONE) {
            stated[row] = id;
        }
    }

    /** Returns whether to drop this peer's other frames, because it has yet to send an acceptable handshake. */
    public boolean fences(int row) {
        if (own == NONE && stated[row] != NONE) {
            learn(); // the frame before this one may have brought the commit
        }
        return presumed() != NONE && links.storeId(row) == Links.UNKNOWN;
    }
}
