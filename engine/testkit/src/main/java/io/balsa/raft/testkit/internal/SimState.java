package io.balsa.raft.testkit.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.SnapshotStore.Snapshot;

/** Models the storage of a state on disk. It outlives the processes, and a power failure loses unforced commits. */
final class SimState {
    /** Holds the state after one transaction. The mark is empty between a restore and its checkpoint. */
    record Commit(Optional<StateMark> mark, Optional<byte[]> state, int version) {
        static final Commit EMPTY = new Commit(Optional.empty(), Optional.empty(), 0);
    }

    /** The commits, oldest first. The first is forced, and the others are only in the page cache. */
    private final List<Commit> commits = new ArrayList<>(List.of(Commit.EMPTY));
    private Optional<Snapshot> forced = Optional.empty();
    private boolean hasFailed;

    /** Returns the commit that a process reads, which may be unforced. */
    Commit newest() {
        return commits.getLast();
    }

    /** Returns the entry of the forced mark, as a snapshot without bytes. */
    Optional<Snapshot> forced() {
        return forced;
    }

    void commit(Commit commit) {
        commits.add(commit);
    }

    /** Makes this commit durable. Returns false if the state was cleared since. */
    boolean force(Commit commit) {
        for (int place = 0; place < commits.size(); place++) {
            if (commits.get(place) == commit) {
                commits.subList(0, place).clear();
                forced = commit.mark().map(mark -> new Snapshot(mark.index(), mark.term(), mark.stateHash(), 0, 0));
                return true;
            }
        }
        return false;
    }

    /** Half of all crashes spare the page cache, as {@code kill -9} does; the others keep a prefix of it. */
    void crash(RandomGenerator random) {
        if (commits.size() > 1 && random.nextBoolean()) {
            replaceBy(commits.get(random.nextBoolean() ? 0 : random.nextInt(commits.size())));
        }
    }

    void clear() {
        replaceBy(Commit.EMPTY);
    }

    /** Replaces this state by the forced commit of {@code other}. */
    void copyFrom(SimState other) {
        replaceBy(other.commits.getFirst());
    }

    private void replaceBy(Commit commit) {
        commits.clear();
        commits.add(commit);
        force(commit);
    }

    /** Whether a force of the present process has failed. */
    boolean hasFailed() {
        return hasFailed;
    }

    void setFailed(boolean failed) {
        hasFailed = failed;
    }
}
