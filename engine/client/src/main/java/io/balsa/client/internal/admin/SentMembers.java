package io.balsa.client.internal.admin;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;

import io.balsa.client.internal.message.MessageReader;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;

/**
 * Splits a membership so that every client can read it. The first clients refuse a level above 5, and pass over what
 * follows the last field that they know.
 *
 * @param members the membership at level 5 at most, and at version 0
 * @param later   empty up to level 5; above it {@code | level 1 | founding 8 |}, and above version 0 also
 *                {@code | version 2 |}. Later releases may extend it
 */
record SentMembers(byte[] members, byte[] later) {
    private static final int LEVEL_OF_FIRST_CLIENTS = Levels.LEADER_POLICY;
    private static final int LATER_BYTES = 1 + Long.BYTES;

    static SentMembers of(Membership membership) {
        if (membership.level() <= LEVEL_OF_FIRST_CLIENTS) {
            return new SentMembers(membership.encode(), Fields.NONE);
        }
        final ByteBuffer later = ByteBuffer.allocate(LATER_BYTES + (membership.version() > 0 ? Short.BYTES : 0))
            .order(LITTLE_ENDIAN).put((byte) membership.level()).putLong(membership.founding());
        if (later.hasRemaining()) {
            later.putShort((short) membership.version());
        }
        return new SentMembers(membership.withVersion(0).withLevel(LEVEL_OF_FIRST_CLIENTS).encode(), later.array());
    }

    /** Returns the membership at its true level, also one that this release does not know. */
    Membership membership() {
        final Membership known = Fields.members(members);
        if (later.length == 0) {
            return known;
        }
        MessageReader.require(later.length >= LATER_BYTES, "level");
        final ByteBuffer fields = ByteBuffer.wrap(later).order(LITTLE_ENDIAN);
        final int level = Byte.toUnsignedInt(fields.get());
        final long founding = fields.getLong();
        final int version = fields.remaining() >= Short.BYTES ? Short.toUnsignedInt(fields.getShort()) : 0;
        MessageReader.require(level > LEVEL_OF_FIRST_CLIENTS
            && (level >= Levels.FOUNDING || founding == Membership.NO_FOUNDING)
            && (level >= Levels.VERSIONS || version == 0), "level");
        return known.withLevel(level).withFounding(founding).withVersion(version);
    }
}
