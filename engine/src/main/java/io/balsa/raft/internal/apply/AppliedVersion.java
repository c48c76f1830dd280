package io.balsa.raft.internal.apply;

import java.util.List;
import java.util.function.LongFunction;

import io.balsa.raft.internal.status.VersionRange;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftLog;
import org.jspecify.annotations.NullMarked;

/**
 * Tracks the group's version as of the applied entry, and gives each call its level and version. It throws where this
 * program would have to apply or restore data of a version that it does not know.
 */
@NullMarked
final class AppliedVersion {
    private final VersionRange knownVersions;
    private final ApplyCall<?> call;

    private LongFunction<Membership> membersAt = index -> Membership.of(Levels.FIRST, List.of());
    private int version;

    AppliedVersion(VersionRange knownVersions, ApplyCall<?> call) {
        this.knownVersions = knownVersions;
        this.call = call;
    }

    void takeMembersFrom(LongFunction<Membership> members) {
        membersAt = members;
    }

    int get() {
        return version;
    }

    /** Gives the next calls the level and the version as of {@code index}. */
    void adoptMembersAt(long index) {
        final Membership members = membersAt.apply(index);
        knownVersions.requireNotTooOld(members.version());
        knownVersions.requireNotTooNew(members.version());
        call.level = members.level();
        call.version = members.version();
    }

    /** Resumes with a state on disk, which holds the entries up to {@code index} and has been told their version. */
    void resumeAt(long index) {
        adoptMembersAt(index);
        version = call.version;
        call.toldVersion = version;
    }

    /** Prepares the call for the entry at {@code index}. */
    void beforeEntry(long index, byte kind) {
        if (kind == RaftLog.CONFIGURATION) {
            adoptMembersAt(index);
        } else if (awaitsFirst() && kind != RaftLog.NO_OP) {
            knownVersions.requireNotTooNew(version);
        }
    }

    /** Returns whether the next call raises the version. */
    boolean rises() {
        return call.version != version;
    }

    /** Records that an entry or a restore has succeeded. */
    void afterCall() {
        version = call.version;
    }

    /**
     * Returns whether a new group has yet to reach a version that this program knows. Its state is not stored, since
     * the next start would refuse it.
     */
    boolean awaitsFirst() {
        return version < knownVersions.oldest();
    }
}
