package io.balsa.raft.internal.compare;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/**
 * Holds the part of a {@link Question} that binds its receiver.
 *
 * @param isRepeat whether the round tests a difference again, so that an earlier digest of its entry is of no use
 * @param outvote is null unless the receiver must stop
 */
record Ruling(Binding binding, boolean isRepeat, @Nullable Outvote outvote) {
    private static final Outvote NO_OUTVOTE = new Outvote(0, 0, 0);
    private static final int HEAD_BYTES = 1 + 3 * Long.BYTES + Integer.BYTES;

    /** Says that a member had the digest {@code own} after entry {@code index}, and the majority {@code agreed}. */
    record Outvote(long index, long own, long agreed) {
    }

    byte[] encode() {
        final Outvote told = outvote == null ? NO_OUTVOTE : outvote;
        final ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + binding.keys().size() * Integer.BYTES)
            .put((byte) (isRepeat ? 1 : 0)).putLong(told.index()).putLong(told.own()).putLong(told.agreed())
            .putInt(binding.rules());
        binding.keys().stream().sorted().forEach(bytes::putInt);
        return bytes.array();
    }

    /** Reads the rest of {@code bytes}, or returns null if that is malformed. */
    static @Nullable Ruling decode(ByteBuffer bytes) {
        final int keyBytes = bytes.remaining() - HEAD_BYTES;
        if (keyBytes < 0 || keyBytes % Integer.BYTES != 0 || keyBytes / Integer.BYTES > Fingerprint.MAX_PARTS) {
            return null;
        }
        final boolean isRepeat = bytes.get() != 0;
        final Outvote told = new Outvote(bytes.getLong(), bytes.getLong(), bytes.getLong());
        final int rules = bytes.getInt();
        final Set<Integer> keys = new HashSet<>();
        while (bytes.hasRemaining()) {
            keys.add(bytes.getInt());
        }
        return new Ruling(new Binding(rules, Set.copyOf(keys)), isRepeat, told.index() > 0 ? told : null);
    }
}
