package io.balsa.raft.internal.apply;

import java.util.Optional;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.internal.identity.FirstVersion;
import io.balsa.raft.internal.identity.FoundingNote;
import io.balsa.raft.shared.StartsEmpty;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Storage.Founding;

/**
 * Says what a start knows of a state that the program gave to the state machine, and that may become the group's
 * {@link FirstState}.
 *
 * @param getsMembership whether the group may leave level 1. Otherwise no entry is sure to precede its first command,
 *     and only a state on disk is kept
 * @param isRepeated whether an earlier run had a given state. The program may have loaded that only once
 * @param isMarked whether the state is on disk, and has this directory's mark of index 0, so that it is that run's
 * @param wasCompared whether the log holds more than no-ops, so that the founders have agreed on that run's state
 * @param wasUsed whether that state was stored, and the log holds commands for it
 */
public record GivenState(boolean getsMembership, boolean isRepeated, boolean isMarked, boolean wasCompared,
                         boolean wasUsed) {
    /**
     * Returns what is known of the given state, or empty if this member begins from an empty or a stored one. It
     * corrects {@code note} where a crash or a rebuild has outdated it.
     *
     * @param originIndex the last entry that the member's snapshot or mark covers, or 0
     */
    public static Optional<GivenState> find(RaftConfig config, Storage storage, StateMachine<?> machine,
                                            FoundingNote note, long originIndex, boolean isMarked) {
        final RaftLog log = storage.log();
        final Founding noted = note.get();
        final boolean getsMembership = config.noOpPerTerm() && storage.newestLevel() > Levels.FIRST;
        final boolean mayBeLoaded =
            !StartsEmpty.is(machine) && !StartsEmpty.is(storage) && (getsMembership || machine.onDisk().isPresent());
        if (originIndex > 0) {
            if (noted.firstIndex() == Founding.UNSTORED || (mayBeLoaded && !note.isDurable())) {
                final long index = storage.snapshots().newest().map(Snapshot::index).orElse(originIndex);
                note.setFirstState(holdsNoCommand(log, index) ? index : FirstState.UNKNOWN_INDEX,
                    noted.firstHash(), noted.firstChecksum());
            }
            return Optional.empty();
        }
        final boolean votes = storage.identity().voter();
        if (log.lastIndex() == 0 && !votes) {
            note.setFirstState(0, 0, 0);
            return Optional.empty();
        }
        final boolean hasCommands = !holdsNoCommand(log, log.lastIndex());
        final boolean wasCompared = !FirstVersion.holdsOnlyNoOps(log);
        final boolean isNew = mayBeLoaded && votes && !(note.isDurable() ? wasCompared : hasCommands);
        return isNew || isMarked || noted.firstIndex() != 0
            ? Optional.of(new GivenState(getsMembership, log.lastIndex() > 0 || noted.firstIndex() != 0, isMarked,
                wasCompared, noted.firstIndex() > 0 && hasCommands))
            : Optional.empty();
    }

    /** Returns false for a database that has replaced the compared one, since a mark would vouch for it next time. */
    public boolean mayBeMarked() {
        return isMarked || !wasCompared;
    }

    private static boolean holdsNoCommand(RaftLog log, long upTo) {
        return log.firstIndex() == 1 && upTo <= log.lastIndex() && (upTo == 0 || upTo == log.read(1, upTo,
            (index, term, kind, buffer, offset, length) -> !FirstHold.isCommand(kind)));
    }
}
