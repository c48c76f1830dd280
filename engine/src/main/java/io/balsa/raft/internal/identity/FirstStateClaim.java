package io.balsa.raft.internal.identity;

import io.balsa.raft.internal.status.HashVersions;
import io.balsa.raft.wire.FirstStateStage;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.HelloEncoder;

/**
 * Holds what a member says of its group's first state. Its numbers are those of
 * {@link io.balsa.raft.spi.Storage.Founding}, and 0 where they are unknown.
 *
 * @param oldestVersion the oldest that the member's program knows. A state is measured before {@code onVersion}, so
 *     programs that begin at different versions may give equal data different shapes
 */
public record FirstStateClaim(FirstStateStage stage, long index, long hash, long checksum, int oldestVersion) {
    /** Stands for a member without a first state. */
    public static final FirstStateClaim NONE = new FirstStateClaim(FirstStateStage.NONE, 0, 0, 0, 0);

    static FirstStateClaim of(HelloDecoder hello, int oldestVersion) {
        return hello.firstState() == FirstStateStage.NULL_VAL ? NONE : new FirstStateClaim(hello.firstState(),
            hello.firstIndex(), hello.firstHash(), hello.firstChecksum(), oldestVersion);
    }

    void writeTo(HelloEncoder hello) {
        hello.firstState(stage).firstIndex(index).firstHash(hash).firstChecksum(checksum);
    }

    /** Returns this claim at another stage. */
    public FirstStateClaim at(FirstStateStage next) {
        return new FirstStateClaim(next, index, hash, checksum, oldestVersion);
    }

    /** Returns whether the member has yet to store or to receive the first state. */
    public boolean isPending() {
        return stage != FirstStateStage.NONE && !isStored();
    }

    /** Returns whether the member durably holds the first state, or a later one. */
    public boolean isStored() {
        return stage == FirstStateStage.STORED || stage == FirstStateStage.BUILT_ON;
    }

    /** Returns whether the two states are known to differ. */
    public boolean contradicts(FirstStateClaim other) {
        return (comparesHash(other) && hash != other.hash) || (comparesChecksum(other) && checksum != other.checksum);
    }

    /** Returns whether the two states are known to be equal. */
    public boolean confirms(FirstStateClaim other) {
        return (comparesHash(other) || comparesChecksum(other)) && !contradicts(other);
    }

    private boolean comparesHash(FirstStateClaim other) {
        return oldestVersion == other.oldestVersion && HashVersions.areComparable(hash, other.hash);
    }

    private boolean comparesChecksum(FirstStateClaim other) {
        return oldestVersion == other.oldestVersion && checksum != 0 && other.checksum != 0;
    }

    /** Names the values by which the state is compared. */
    String describe() {
        final String ofHash = hash == 0 ? "no hash" : "hash " + Long.toHexString(hash);
        return checksum == 0 ? ofHash : ofHash + " and a view with checksum " + Long.toHexString(checksum);
    }
}
