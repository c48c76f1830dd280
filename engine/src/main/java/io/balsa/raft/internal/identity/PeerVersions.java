package io.balsa.raft.internal.identity;

import java.nio.ByteOrder;

import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.status.VersionRange;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.HelloEncoder;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what each peer's present incarnation says of its {@linkplain io.balsa.raft.spi.Versioned versions}. A program
 * that knows more than version 0 appends that to its handshakes.
 */
public final class PeerVersions implements Rows.Table {
    /** Handshake flag: the components of a {@link Claim} follow the founders, or the last field; 2 bytes each. */
    static final long STATES_VERSIONS = 1 << 19;

    private static final int CLAIM_BYTES = 5 * Short.BYTES;

    private final @Nullable Claim[] claims = new Claim[Rows.MAX];
    private final boolean[] wasAtVersionZero = new boolean[Rows.MAX];

    /**
     * Holds what a handshake says.
     *
     * @param committed the newest version that the sender knows to be committed
     * @param stored    the version of the sender's newest snapshot or checkpoint, or 0
     * @param founding  the highest version at which the sender wants a new group to begin
     */
    public record Claim(VersionRange range, int committed, int stored, int founding) {
        static final Claim NONE = new Claim(VersionRange.UNDECLARED, 0, 0, 0);

        void appendTo(HelloEncoder hello) {
            for (final int value : new int[] {range.oldest(), range.newest(), committed, stored, founding}) {
                FoundingFence.appendShort(hello, value);
            }
        }
    }

    PeerVersions(Rows rows) {
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        claims[row] = null;
        wasAtVersionZero[row] = false;
    }

    /**
     * Reads the claim of a well-formed handshake that ends at {@code end}, and leaves the decoder where it was.
     *
     * @return null if the claim is cut short or contradicts itself
     */
    static @Nullable Claim claimOf(HelloDecoder hello, int end) {
        final long flags = hello.envelope().reserved();
        if ((flags & STATES_VERSIONS) == 0) {
            return Claim.NONE;
        }
        final int textsAt = hello.limit();
        hello.skipAdvertised();
        hello.skipAt();
        hello.skipVoters();
        hello.skipLeaderAt();
        int at = hello.limit();
        hello.limit(textsAt);
        final DirectBuffer buffer = hello.buffer();
        if ((flags & FoundingFence.STATES_FOUNDERS) != 0 && at + Short.BYTES <= end) {
            at += (1 + shortAt(buffer, at, 0)) * Short.BYTES;
        }
        if (at + CLAIM_BYTES > end || shortAt(buffer, at, 0) > shortAt(buffer, at, 1)) {
            return null;
        }
        return new Claim(new VersionRange(shortAt(buffer, at, 0), shortAt(buffer, at, 1)), shortAt(buffer, at, 2),
            shortAt(buffer, at, 3), shortAt(buffer, at, 4));
    }

    private static int shortAt(DirectBuffer buffer, int offset, int place) {
        return Short.toUnsignedInt(buffer.getShort(offset + place * Short.BYTES, ByteOrder.LITTLE_ENDIAN));
    }

    void onHello(int row, Claim claim) {
        claims[row] = claim;
        wasAtVersionZero[row] |= claim.committed() == 0;
    }

    /** Returns whether any handshake of this peer to this process has named 0 as the committed version. */
    public boolean wasHeardAtVersionZero(int row) {
        return wasAtVersionZero[row];
    }

    /** Returns the claim of this peer's last handshake. Without one, the peer seems to know version 0 only. */
    public Claim of(int row) {
        final Claim claim = claims[row];
        return claim == null ? Claim.NONE : claim;
    }
}
