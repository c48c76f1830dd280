package io.balsa.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.SnapshotPace;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.OwnerOnly;
import io.balsa.mmap.shared.tools.DirectoryCopy;
import io.balsa.node.shared.NewBackup;
import io.balsa.raft.EntryId;
import io.balsa.raft.RaftAgent;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.shared.SystemPaths;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.shared.member.MemberAccess;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.spi.VoteStore;
import org.agrona.DirectBuffer;

/**
 * Makes a {@link BackupFile} from the directory of a member that has survived the loss of its group's majority, for
 * {@link Restore} to found a new group from.
 *
 * <p><b>Acknowledged commands may be missing</b>, since the lost members may have committed them without the survivor.
 * The survivor cannot know which of its last entries were committed, so all are applied: a command whose outcome was
 * unknown may be in the state. Of several survivors, the one whose last entry has the highest term, and then the
 * highest index, has the most complete log.
 */
public final class Rescue {
    private static final System.Logger LOGGER = GuardedLogger.of(Rescue.class);

    private final Path survivor;
    private final Set<EntryId> passedOver = new HashSet<>();
    private boolean confirmed;

    private Rescue(Path survivor) {
        this.survivor = Objects.requireNonNull(survivor, "survivor");
    }

    /**
     * Returns a builder for a rescue from the directory of a stopped member, which stays as it is. If only the member's
     * state on disk is left, {@code survivor} is an empty folder, and the rescue ends at that state's last checkpoint.
     */
    public static Rescue of(Path survivor) {
        return new Rescue(survivor);
    }

    /**
     * Confirms that all members of the old group are stopped for good. A majority of them that ran on would acknowledge
     * commands that the new group never sees.
     */
    public Rescue oldMembersAreStopped(boolean stopped) {
        confirmed = stopped;
        return this;
    }

    /**
     * Skips the command in one log entry, as {@link BalsaNode#passOver} does. The restored group needs no such option.
     *
     * <p>{@link #saveTo} throws, and saves nothing, if this can have no effect. That is so where the entry is not in
     * the survivor's log, holds no command, or repeats an applied one. It is also so where the survivor's newest
     * snapshot or its state on disk covers the entry, since a rescue begins with that state.
     */
    public Rescue passOver(long index, long term) {
        passedOver.add(new EntryId(index, term));
        return this;
    }

    /**
     * Applies the survivor's snapshot and whole log to a state machine, and saves the result. It works on a copy of the
     * directory beside {@code file}, and uses no network. It deletes that copy afterwards. It logs how many commands it
     * replayed, and on success a warning that acknowledged commands may be missing.
     *
     * @param file must not exist, and lies outside the survivor's directory
     * @param machine a new instance of the members' state machine; it must implement {@link StateMachine#freeze}. One
     *     that is {@link io.balsa.raft.spi.OnDisk} must be opened on a copy of the survivor's state, which it changes
     * @throws IllegalStateException without {@link #oldMembersAreStopped}
     * @throws IllegalArgumentException when {@code file} lies in the survivor's directory
     * @throws LogCorruptException when the directory is damaged
     * @throws RaftException when the survivor runs or holds nothing, the state machine throws, a
     *     {@link #passOver} can have no effect, the disk fails, or the caller is interrupted
     */
    public BackupFile saveTo(Path file, StateMachine<?> machine) {
        Objects.requireNonNull(machine, "machine");
        if (!confirmed) {
            throw new IllegalStateException("a rescue may lack acknowledged commands, and the old group must never run"
                + " again: stop all its members for good, then confirm with oldMembersAreStopped(true)");
        }
        if (SystemPaths.absolute(file).startsWith(SystemPaths.absolute(survivor))) {
            throw new IllegalArgumentException(file + " lies in the survivor's directory; choose a place outside");
        }
        MmapStorage.requireJvmFlags();
        final BackupFile saved = NewBackup.create(file, unfinished -> {
            final Path copy = OwnerOnly.createDirectory(unfinished.resolveSibling(unfinished.getFileName() + ".log"));
            try {
                makeCopy(copy, machine);
                return BackupFile.describe(file, BackupFile.copyNewest(copy, openAndReplay(copy, machine), unfinished));
            } catch (LogCorruptException e) {
                throw new LogCorruptException(String.valueOf(e.getMessage()).replaceFirst("; [^;]*$", "")
                    .replace(copy.toString(), survivor.toString()) + "; rescue another survivor, or restore a backup."
                    + " As a last resort, restore the newest sound file in " + DataFolder.SNAPSHOTS.of(survivor)
                    + ", if there is one: it lacks all later commands");
            } finally {
                Trees.delete(copy);
            }
        });
        LOGGER.log(System.Logger.Level.WARNING, "rescued " + survivor + " up to entry " + saved.index() + " of term "
            + saved.term() + ": acknowledged commands that had not reached this member are missing; restore " + file
            + ", and never start the old members again");
        return saved;
    }

    /** Copies the survivor's directory, or makes one that fits the mark of a state on disk that has lost its own. */
    private void makeCopy(Path copy, StateMachine<?> machine) throws IOException {
        final Optional<StateMark> alone = machine.onDisk()
            .filter(state -> Files.isDirectory(survivor) && MmapStorage.isEmpty(survivor)).flatMap(StateMark::of)
            .filter(mark -> mark.index() > 0);
        if (alone.isEmpty()) {
            DirectoryCopy.make(survivor, copy);
            return;
        }
        final StateMark mark = alone.get();
        LOGGER.log(System.Logger.Level.WARNING, "directory " + survivor + " is empty, so the rescue ends with the state"
            + " on disk after entry " + mark.index() + ": later commands are missing; give the member's directory if it"
            + " still exists");
        MmapStorage.format(copy,
            new Storage.Identity(mark.clusterId(), mark.nodeId(), mark.storeId(), Storage.Standing.REBUILDING));
        try (MmapStorage storage = MmapStorage.open(copy, MmapConfig.defaults())) {
            storage.votes().persist(mark.term(), VoteStore.NOBODY);
        }
    }

    private long openAndReplay(Path copy, StateMachine<?> machine) {
        final MmapConfig sizes = MmapConfig.defaults();
        try (MmapStorage storage =
            MmapStorage.open(copy, new MmapConfig(sizes.segmentBytes(), sizes.tailBytes(), SnapshotPace.unpaced()))) {
            return awaitReplay(storage, machine);
        }
    }

    /**
     * Runs {@link #replay} on a thread of its own, since a member clears its thread's interrupt flag after each call of
     * the state machine. That thread has ended when this returns or throws.
     */
    private long awaitReplay(MmapStorage storage, StateMachine<?> machine) {
        final AtomicBoolean isCancelled = new AtomicBoolean();
        final FutureTask<Long> replay = new FutureTask<>(() -> replay(storage, machine, isCancelled));
        final Thread thread = Thread.ofPlatform().name("balsa-rescue").start(replay);
        try {
            return replay.get();
        } catch (InterruptedException e) {
            isCancelled.set(true);
            thread.interrupt();
            Thread.currentThread().interrupt();
            throw new RaftException("nothing was rescued: the caller was interrupted", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure
                : new RaftException("nothing was rescued: " + Causes.of(e), e);
        } finally {
            Threads.join(thread);
        }
    }

    /**
     * Marks the whole log in {@code storage} as committed, applies it to {@code machine}, and writes a
     * snapshot there. Returns the index of that snapshot. The member runs on the calling thread, without peers and on a
     * clock that stands still.
     *
     * @throws RaftException when the directory holds no entries, was founded a second time and so lacks the group's
     *     data, or the snapshot fails
     */
    private long replay(MmapStorage storage, StateMachine<?> machine, AtomicBoolean isCancelled) {
        if (storage.isSecondFounding()) {
            throw new RaftException("directory " + survivor + " was founded a second time and has none of the"
                + " group's data; rescue another survivor");
        }
        storage.keepCommitted(lastEntryOf(storage.log()));
        final int id = storage.identity().nodeId();
        final RaftConfig config =
            RaftConfig.builder(id, List.of(id)).snapshotEveryBytes(0).passedOver(passedOver).build();
        final RaftAgent<?> agent =
            new RaftAgent<>(config, storage, new NoPeers(), machine, Runnable::run, new SplittableRandom(0), 0);
        final long lastIndex = agent.status().commitIndex();
        if (lastIndex == 0) {
            throw new RaftException("directory " + survivor + " holds no entries; rescue another survivor");
        }
        final long mark = agent.status().appliedIndex(); // a snapshot is restored only by the first cycle
        if (mark > 0) {
            refuseCoveredEntries("state on disk", mark,
                "rescue with an empty database, which needs the log from entry 1 or from an older snapshot");
        } else {
            storage.snapshots().newest().ifPresent(snapshot -> refuseCoveredEntries("snapshot", snapshot.index(),
                "rescue a directory whose snapshot is older"));
        }
        while (agent.status().appliedIndex() < lastIndex) {
            if (isCancelled.get()) {
                throw new CancellationException();
            }
            runCycle(agent);
        }
        refuseNamesWithoutEffect(MemberAccess.of(agent).passedOverInVain());
        final long commands = MemberAccess.of(agent).replayedCommands();
        LOGGER.log(System.Logger.Level.INFO, "replayed " + commands + " commands of " + survivor
            + (commands == 0 ? ": its snapshot or state on disk covers them all" : ""));
        final CompletableFuture<Long> snapshot = agent.takeSnapshot();
        while (!snapshot.isDone()) {
            runCycle(agent);
        }
        if (snapshot.state() == Future.State.FAILED) {
            throw new RaftException("nothing was rescued, since " + snapshot.exceptionNow().getMessage());
        }
        return snapshot.resultNow();
    }

    private void runCycle(RaftAgent<?> agent) {
        if (!MemberAccess.of(agent).goOnAlone()) {
            throw new RaftException("directory " + survivor + " has not stored the state that its group was founded"
                + " with; rescue another survivor, or give a machine with a stateHash and the data of that start");
        }
        agent.doWork(0);
    }

    private void refuseCoveredEntries(String origin, long coveredIndex, String cure) {
        final List<Long> covered =
            passedOver.stream().map(EntryId::index).filter(index -> index <= coveredIndex).distinct().sorted().toList();
        if (!covered.isEmpty()) {
            throw new RaftException("nothing was rescued, since passOver has no effect on the entries " + covered
                + ": the " + origin + " of " + survivor + " covers all up to " + coveredIndex + "; if that member"
                + " passed them over, drop the option; if it applied their commands, " + cure);
        }
    }

    private void refuseNamesWithoutEffect(Set<EntryId> unused) {
        if (!unused.isEmpty()) {
            final String names = unused.stream().sorted(Comparator.comparingLong(EntryId::index))
                .map(entry -> "passOver(" + entry.index() + ", " + entry.term() + ")")
                .collect(Collectors.joining(", "));
            throw new RaftException("nothing was rescued, since " + names + " has no effect: the log of " + survivor
                + " has no such entry, or one that holds no command or repeats an applied one; take index and term from"
                + " `balsa log dump`, or drop the option");
        }
    }

    /** Returns the index and term of the last entry, committed or not; for an empty log, those of its base. */
    private static Storage.Committed lastEntryOf(RaftLog log) {
        final long[] lastTerm = {log.baseTerm()};
        log.recoveredTerms((term, firstIndex, lastIndex) -> lastTerm[0] = term);
        return new Storage.Committed(log.lastIndex(), lastTerm[0]);
    }

    private static final class NoPeers implements Transport {
        private static final int FRAME_BYTES = 64 << 10;

        @Override
        public int maxFrameLength(int stream) {
            return FRAME_BYTES;
        }

        @Override
        public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
            return NOT_CONNECTED;
        }

        @Override
        public int poll(FrameHandler handler, int limit) {
            return 0;
        }

        @Override
        public int doWork() {
            return 0;
        }

        @Override
        public void close() {
            // This transport opens nothing.
        }
    }
}
