package io.balsa.raft.internal.identity;

import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.Set;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.QuorumTrouble;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.wire.BooleanType;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.HelloEncoder;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps apart the hosted groups that were founded under one cluster id on different hosts. Each directory stores the
 * ids of its founders, and each handshake states them. These invariants hold:
 *
 * <ul>
 * <li>A founder stores the ids before its first message. Any other directory is <i>blank</i> at first, and stores the
 * ids of its first leader or candidate before it takes an entry or grants a vote. Stored ids never change once the
 * log holds a membership, so snapshots and changes of members leave them alone.
 * <li>A handshake with other founders is refused, and a peer's incarnation is learned only from an accepted handshake.
 * All other frames name both incarnations, so the refusal of either side stops them in both directions.
 * <li>A peer that was blank at its last handshake must send another before it counts as leader or candidate.
 * </ul>
 *
 * <p>A member whose transport is not shared shows its founders only until its log holds a membership, and a directory
 * may have stored none. A directory that gets its first membership from a leader that states no founders has none from
 * then on, and has only the {@link StorageFence}.
 */
public final class FoundingFence implements Rows.Table {
    /** Handshake flag: the last field is followed by the number of founders and their ids, 2 bytes each. */
    static final long STATES_FOUNDERS = 1 << 16;

    private final Storage storage;
    private final Configurations configurations;
    private final Links links;
    private final QuorumTrouble trouble;
    private final @Nullable Claim[] claims = new Claim[Rows.MAX];
    /** This set is empty while the founders are unknown. */
    private Set<Integer> founders;

    /** Holds what a handshake says of the sender's founding. The set {@code founders} is empty if it names none. */
    record Claim(Set<Integer> founders, boolean isBlank) {
    }

    /** Reads the stored founders. At a founder's first start it first stores {@code members} as the founders. */
    public FoundingFence(Storage storage, Set<Integer> members, Configurations configurations, Links links,
                         QuorumTrouble trouble) {
        this.storage = storage;
        this.configurations = configurations;
        this.links = links;
        this.trouble = trouble;
        founders = storage.founders();
        if (isUndecided() && storage.identity().voter() && storage.upgradesByItself()) {
            storage.keepFounders(members);
            founders = members;
        }
        links.rows().register(this);
    }

    private boolean isUndecided() {
        return founders.isEmpty() && configurations.newestIndex() == 0;
    }

    @Override
    public void clear(int row) {
        claims[row] = null;
    }

    /** Appends the founders to a handshake whose fields are all written. */
    void appendTo(HelloEncoder hello) {
        appendShort(hello, founders.size());
        founders.stream().sorted().forEach(id -> appendShort(hello, id));
    }

    static void appendShort(HelloEncoder hello, int value) {
        hello.buffer().putShort(hello.limit(), (short) value, ByteOrder.LITTLE_ENDIAN);
        hello.limit(hello.limit() + Short.BYTES);
    }

    /**
     * Reads the founders from a well-formed handshake, and leaves the decoder before the first text field.
     *
     * @param end where the frame ends
     * @return null if the list of founders is cut short or too long
     */
    static @Nullable Claim claimOf(HelloDecoder hello, int end) {
        final int textsAt = hello.limit();
        hello.skipAdvertised();
        hello.skipAt();
        final int votersAt = hello.limit() + HelloDecoder.votersHeaderLength();
        final int voterCount = hello.skipVoters() / Short.BYTES;
        hello.skipLeaderAt();
        final int foundersAt = hello.limit() + Short.BYTES;
        hello.limit(textsAt);

        final long flags = hello.envelope().reserved();
        final boolean votes = hello.votes() == BooleanType.YES;
        Set<Integer> stated = Set.of();
        if ((flags & STATES_FOUNDERS) != 0) {
            final int count = foundersAt > end ? 0 : shortAt(hello.buffer(), foundersAt - Short.BYTES);
            if (count > Membership.MOST_MEMBERS || foundersAt + count * Short.BYTES > end) {
                return null;
            }
            stated = idsAt(hello.buffer(), foundersAt, count);
        } else if (votes && (flags & Credentials.IS_FOUNDER) != 0 && hello.configurationIndex() == 0) {
            stated = idsAt(hello.buffer(), votersAt, Math.min(voterCount, Membership.MOST_MEMBERS));
        }
        return new Claim(stated, stated.isEmpty() && !votes && hello.lastLogIndex() == 0);
    }

    private static Set<Integer> idsAt(DirectBuffer buffer, int offset, int count) {
        final Set<Integer> ids = new HashSet<>();
        for (int i = 0; i < count; i++) {
            ids.add(shortAt(buffer, offset + i * Short.BYTES));
        }
        return Set.copyOf(ids);
    }

    private static int shortAt(DirectBuffer buffer, int offset) {
        return Short.toUnsignedInt(buffer.getShort(offset, ByteOrder.LITTLE_ENDIAN));
    }

    /** Returns whether both sides know their founders, and those differ. */
    boolean isForeign(@Nullable Claim claim) {
        return claim != null && !founders.isEmpty() && !claim.founders.isEmpty() && !founders.equals(claim.founders);
    }

    /** Returns whether to refuse a handshake with this claim, and reports a disagreement to the operator. */
    boolean checkRefusal(int peer, @Nullable Claim claim, long nowNs) {
        if (claim != null && isForeign(claim)) {
            trouble.onOtherFounders(peer, claim.founders, founders, nowNs);
            return true;
        }
        return claim == null;
    }

    /** Remembers the claim of an accepted handshake. */
    void onHello(int row, Claim claim) {
        claims[row] = claim;
    }

    /** Returns whether to drop this peer's other frames, because it has yet to send an acceptable handshake. */
    public boolean fences(int row) {
        return claims[row] == null;
    }

    /**
     * Returns whether the core may get a frame that this peer sends as leader or candidate.
     *
     * @param binds whether the frame may bring an entry or win a vote; a blank member then joins the peer's founding
     */
    public boolean admitLeader(int row, boolean binds) {
        final Claim claim = claims[row];
        if (claim == null || claim.isBlank) {
            return false;
        }
        if (binds && isUndecided() && !claim.founders.isEmpty()) {
            return adopt(claim.founders);
        }
        return true;
    }

    /**
     * Returns whether the core may get this peer's entries or snapshot. A leader that states no founders may be adding
     * a directory that was bootstrapped by mistake. That directory drops its stored founders, or it would later refuse
     * other members of the group.
     */
    public boolean admitEntries(int row) {
        final Claim claim = claims[row];
        if (claim == null || !admitLeader(row, true)) {
            return false;
        }
        if (claim.founders.isEmpty() && !founders.isEmpty() && configurations.newestIndex() == 0) {
            return adopt(Set.of());
        }
        return true;
    }

    /** Returns false if no descriptor is free to store {@code ids}. The frame then counts as lost, and comes again. */
    private boolean adopt(Set<Integer> ids) {
        try {
            NodeThread.awaitForce(() -> storage.keepFounders(ids));
        } catch (StorageException e) {
            FileFailures.rethrowUnlessShortage(e);
            return false;
        }
        founders = ids;
        for (int row = 0; row < links.rows().count(); row++) {
            if (isForeign(claims[row])) {
                clear(row);
                links.clear(row);
            }
        }
        links.repeatHandshake();
        return true;
    }
}
