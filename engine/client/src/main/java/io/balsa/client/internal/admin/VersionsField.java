package io.balsa.client.internal.admin;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

import io.balsa.client.internal.message.MessageReader;
import io.balsa.raft.RaftMetrics.Versions;

/**
 * Writes and reads the {@link Versions} of a {@link Survey}. Later releases may append to it. Little endian:
 *
 * <pre>
 *  | committed 2 | requested 2 | oldest stored, or -1, 4 | count 2 | members |
 *  member: | id 2 | oldest 2 | newest 2 | stored 2 |
 * </pre>
 */
final class VersionsField {
    private static final int HEADER_BYTES = 3 * Character.BYTES + Integer.BYTES;
    private static final int MEMBER_BYTES = 4 * Character.BYTES;

    private VersionsField() {
    }

    static byte[] encode(Versions versions) {
        final ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + versions.members().size() * MEMBER_BYTES)
            .order(LITTLE_ENDIAN).putChar((char) versions.committed()).putChar((char) versions.requested())
            .putInt(versions.oldestStored().orElse(-1)).putChar((char) versions.members().size());
        versions.members().forEach((id, member) -> out.putChar((char) id.intValue()).putChar((char) member.oldest())
            .putChar((char) member.newest()).putChar((char) member.stored()));
        return out.array();
    }

    static Versions decode(byte[] bytes) {
        MessageReader.require(bytes.length >= HEADER_BYTES, "versions");
        final ByteBuffer in = ByteBuffer.wrap(bytes).order(LITTLE_ENDIAN);
        final int committed = in.getChar();
        final int requested = in.getChar();
        final int oldestStored = in.getInt();
        final int count = in.getChar();
        MessageReader.require(count * MEMBER_BYTES <= in.remaining(), "versions");
        final Map<Integer, Versions.Member> members = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            members.put((int) in.getChar(), new Versions.Member(in.getChar(), in.getChar(), in.getChar()));
        }
        return new Versions(committed, requested, Collections.unmodifiableMap(members),
            oldestStored < 0 ? OptionalInt.empty() : OptionalInt.of(oldestStored));
    }
}
