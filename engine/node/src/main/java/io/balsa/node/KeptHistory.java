package io.balsa.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.balsa.mmap.shared.tools.SnapshotCopy;
import io.balsa.mmap.shared.tools.StoppedDirectory;
import io.balsa.mmap.shared.tools.StoredLog;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.shared.member.MemberAccess;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import org.jspecify.annotations.NullMarked;

/**
 * Tells which past states a stopped directory can give, and chooses the <i>base</i> for one: the snapshot or backup
 * that a replay begins with. An empty base stands for the state before entry 1.
 */
@NullMarked
final class KeptHistory {
    private static final System.Logger LOGGER = GuardedLogger.of(KeptHistory.class);

    private final StoppedDirectory directory;
    private final StoredLog log;
    private final Set<Path> damaged = new HashSet<>();

    /** Throws if the directory was founded a second time, and so lacks the group's data. */
    KeptHistory(StoppedDirectory directory) {
        if (directory.isSecondFounding()) {
            throw new RaftException("directory " + directory.path() + " was founded a second time and has none of the"
                + " group's data; take another member's");
        }
        this.directory = directory;
        log = directory.log();
    }

    static long indexOf(Optional<SnapshotCopy> base) {
        return base.map(copy -> copy.snapshot().index()).orElse(0L);
    }

    static long requireIndex(String option, long index) {
        if (index < 1) {
            throw new IllegalArgumentException(option + ": the index of an entry is at least 1, not " + index);
        }
        return index;
    }

    /** Replaces the advice for a member's start, which ends the message of {@code damage}. */
    static LogCorruptException withCure(LogCorruptException damage, String cure) {
        return new LogCorruptException(String.valueOf(damage.getMessage()).replaceFirst("; [^;]*$", "") + "; " + cure);
    }

    /** Refuses a state on disk that has a mark, even that of entry 0: it may be the member's own. */
    static void requireEmptyDatabase(StateMachine<?> machine) {
        machine.onDisk().flatMap(StateMark::of).ifPresent(mark -> {
            throw new RaftException("the state on disk is in use, at entry " + mark.index() + ", and only a rescue"
                + " without upTo and base continues such a state; give the state machine an empty database, and a"
                + " backup as base");
        });
    }

    /** Returns the snapshot that a start of the member would take. */
    Optional<SnapshotCopy> newestSnapshot() throws IOException {
        return firstSound(directory.snapshots().reversed());
    }

    /** Returns the newest base of the state after entry {@code index}, or throws with the range that has one. */
    Optional<SnapshotCopy> baseFor(long index) throws IOException {
        final Optional<SnapshotCopy> found = firstSound(connected().reversed().stream()
            .filter(copy -> copy.snapshot().index() <= index).toList());
        if (found.isEmpty() && log.firstIndex() > 1) {
            throw outOfRange(index);
        }
        return found;
    }

    /** Returns the oldest base. Entry 1 is the last choice in a group whose state before it came from the program. */
    Optional<SnapshotCopy> oldestBase() throws IOException {
        if (log.firstIndex() == 1 && directory.founding().firstIndex() == 0 && firstStateIndex() == 0) {
            return Optional.empty();
        }
        final Optional<SnapshotCopy> found = firstSound(connected());
        if (found.isEmpty() && log.firstIndex() > 1) {
            throw outOfRange(log.lastIndex());
        }
        return found;
    }

    /** Returns {@code index}, or the later entry of the group's first snapshot, before which no command lies. */
    long atLeastFirstState(long index) {
        return Math.max(index, firstStateIndex());
    }

    /** Goes by the log, since a crash or a copy can lose the note of the founding. Returns 0 without that snapshot. */
    private long firstStateIndex() {
        final long oldest = indexOf(connected().stream().findFirst());
        return log.firstIndex() == 1 && oldest == log.read(1, oldest,
            (index, term, kind, buffer, offset, length) -> kind == RaftLog.NO_OP || kind == RaftLog.CONFIGURATION)
                ? oldest : 0;
    }

    /** Returns a verified backup as the base of the state after entry {@code index}, or throws why it is none. */
    SnapshotCopy backupFor(Path file, long index) throws IOException {
        final SnapshotCopy backup = SnapshotCopy.of(file);
        final long itsIndex = backup.snapshot().index();
        final long founding =
            backup.membership().map(entry -> entry.membership().founding()).orElse(Membership.NO_FOUNDING);
        final String subject = file + " is no base for " + directory.path() + ": ";
        if (backup.clusterId() != directory.identity().clusterId()) {
            throw new RaftException(subject + "it is of cluster " + Long.toHexString(backup.clusterId()) + ", not "
                + Long.toHexString(directory.identity().clusterId())
                + "; give a backup that this group has taken since its founding or restore");
        }
        if (founding != Membership.NO_FOUNDING && founding() != Membership.NO_FOUNDING && founding != founding()) {
            throw new RaftException(subject + "it is of another founding of that cluster; give a backup of this group");
        }
        if (itsIndex > index) {
            throw new RaftException(subject + "it holds the entries up to " + itsIndex + ", and the state after entry "
                + index + " is wanted; give an older backup, or none");
        }
        if (itsIndex < log.firstIndex() - 1) {
            throw new RaftException(subject + "it ends at entry " + itsIndex + ", and the log has the entries "
                + log.firstIndex() + " to " + log.lastIndex() + "; give a newer backup, and raise keepLogBytes so that"
                + " the log reaches from one backup to the next");
        }
        if (!log.holds(itsIndex, backup.snapshot().term())) {
            throw new RaftException(subject + "its entry " + itsIndex + " is of term " + backup.snapshot().term()
                + ", and the log's of term " + log.termAt(itsIndex) + "; take another member's directory or backup");
        }
        if (backup.membership()
            .flatMap(its -> membershipAt(itsIndex).filter(own -> storesDiffer(own, its.membership())))
            .isPresent()) {
            throw new RaftException(subject + "its members had other directories, so it is of another founding of that"
                + " cluster; give a backup of this group");
        }
        return backup;
    }

    /** Storage ids are random, so they tell two foundings apart at the levels that have no id of a founding. */
    private static boolean storesDiffer(Membership one, Membership other) {
        return one.members().stream().filter(member -> member.store() != Membership.ANY_STORE)
            .anyMatch(member -> other.find(member.id())
                .filter(same -> same.store() != Membership.ANY_STORE && same.store() != member.store()).isPresent());
    }

    /** Throws if the log ends before {@code index}. */
    void requireReached(long index) {
        if (index > log.lastIndex()) {
            throw new RaftException("the log in " + directory.path() + " ends at entry " + log.lastIndex()
                + ", before entry " + index + "; give a lower index, or a directory that has the entry");
        }
    }

    /**
     * Returns the last entry that is known to be committed. A log stores no commit index. But snapshots, compactions,
     * the note of a clean stop and the member's recorded digest are all of committed entries, and so is the whole log
     * of a group's only voter.
     */
    long committedIndex() {
        final List<Integer> voters = membershipAt(log.lastIndex()).stream()
            .flatMap(newest -> newest.members().stream()).filter(member -> member.votes() || member.voted())
            .map(Membership.Member::id).toList();
        if (directory.identity().voter() && voters.equals(List.of(directory.identity().nodeId()))) {
            return log.lastIndex();
        }
        final Stream<Storage.Committed> noted =
            Stream.concat(directory.committed().stream(), MemberAccess.entryOfPast(directory.past()).stream());
        return Stream
            .concat(noted.filter(entry -> log.holds(entry.index(), entry.term())).map(Storage.Committed::index),
                connected().stream().map(copy -> copy.snapshot().index()))
            .reduce(log.firstIndex() - 1, Math::max);
    }

    /** Returns the warning for a replay that goes beyond {@code committedIndex}. */
    String describeDoubt(long committedIndex, long lastIndex) {
        return "directory " + directory.path() + " does not show whether the entries " + (committedIndex + 1) + " to "
            + lastIndex + " were committed: they are applied, though the group may have replaced them";
    }

    private long founding() {
        return directory.founding().id() != Membership.NO_FOUNDING ? directory.founding().id()
            : memberships().stream().mapToLong(entry -> entry.membership().founding())
                .filter(id -> id != Membership.NO_FOUNDING).findFirst().orElse(Membership.NO_FOUNDING);
    }

    /** Returns the membership as of an entry that the log holds, unless the directory no longer shows it. */
    private Optional<Membership> membershipAt(long index) {
        return memberships().stream().filter(entry -> entry.index() <= index)
            .max(Comparator.comparingLong(Membership.Entry::index)).map(Membership.Entry::membership);
    }

    /** Returns the memberships of the snapshots that the log continues, and then those in the log. */
    private List<Membership.Entry> memberships() {
        final List<Membership.Entry> all = new ArrayList<>();
        connected().forEach(copy -> copy.membership().ifPresent(all::add));
        log.configurations((index, term, kind, buffer, offset, length) -> all
            .add(new Membership.Entry(index, Membership.decode(buffer, offset, length))));
        return all;
    }

    /** Returns the snapshots that the log continues, oldest first. */
    private List<SnapshotCopy> connected() {
        return directory.snapshots().stream()
            .filter(copy -> log.holds(copy.snapshot().index(), copy.snapshot().term())).toList();
    }

    private Optional<SnapshotCopy> firstSound(List<SnapshotCopy> candidates) throws IOException {
        for (final SnapshotCopy copy : candidates) {
            if (!damaged.contains(copy.file())) {
                try {
                    return Optional.of(BackupFile.verified(copy));
                } catch (LogCorruptException damage) {
                    damaged.add(copy.file());
                    LOGGER.log(System.Logger.Level.WARNING, "snapshot " + copy.file() + " is damaged, and is left out");
                }
            }
        }
        return Optional.empty();
    }

    private RaftException outOfRange(long index) throws IOException {
        final String range = firstSound(connected())
            .map(oldest -> "only the states after the entries " + oldest.snapshot().index() + " to " + log.lastIndex())
            .orElse("no sound snapshot that its log continues");
        final String backup = index < log.firstIndex() - 1 ? ""
            : "give a backup of an entry from " + (log.firstIndex() - 1) + " to " + index + " as base, or ";
        return new RaftException("the state after entry " + index + " cannot be replayed: directory " + directory.path()
            + " has " + range + "; " + backup + "try another member's directory, and raise keepLogBytes to keep more");
    }
}
