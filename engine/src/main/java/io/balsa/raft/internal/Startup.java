package io.balsa.raft.internal;

import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Effects;
import io.balsa.raft.core.LogTerms;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Rows;
import io.balsa.raft.core.Settings;
import io.balsa.raft.internal.apply.FirstState;
import io.balsa.raft.internal.apply.GivenState;
import io.balsa.raft.internal.apply.MarkedState;
import io.balsa.raft.internal.identity.FirstVersion;
import io.balsa.raft.internal.identity.FoundingNote;
import io.balsa.raft.internal.identity.Reinstatement;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.status.VersionHistory;
import io.balsa.raft.internal.status.VersionRange;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.SharedTransport;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.spi.VoteStore;

/** Recovers what a member starts with: checks the options against the storage, and reads the state and the log. */
final class Startup {
    private static final System.Logger LOGGER = GuardedLogger.of(Startup.class);
    /** An answer is overdue after this time and a round trip. */
    private static final long RESEND_NS = 15_000_000;

    final Settings settings;
    final Optional<MarkedState> onDisk;
    /** Present if the member starts from its {@linkplain StateMark marked} state on disk. */
    final Optional<StateMark> mark;
    final Configurations configurations;
    final VersionRange versions;
    final VersionHistory history = new VersionHistory();
    final long commitIndex;
    final Reinstatement reinstatement;
    final FoundingNote note;
    final FirstState.Start firstState;
    private final RaftConfig config;
    private final Storage storage;
    private final VoteStore votes;
    private final LogTerms terms;

    /**
     * Recovers the member, and opens its state on disk if it has one. It may write to {@code storage}: it notes whether
     * the state is on disk, may store the founders, and resets a log that lacks the last entry of the initial state.
     * A rebuild may change the standing. Throws if the storage does not suit {@code config}, or entries are missing.
     */
    Startup(RaftConfig config, Storage storage, VoteStore votes, StateMachine<?> stateMachine) {
        requireFit(config, storage);
        versions = VersionRange.of(stateMachine);
        this.config = config;
        this.storage = storage;
        this.votes = votes;
        note = new FoundingNote(storage);
        final RaftLog log = storage.log();
        onDisk = stateMachine.onDisk().map(disk -> new MarkedState(stateMachine, disk, storage.identity(),
            storage.groupName() + "-" + config.nodeId()));
        final Optional<StateMark> anyMark = onDisk.flatMap(state -> state.open(votes.currentTerm(), isRebuilt()));
        final long snapshotIndex = storage.snapshots().newest().map(Snapshot::index).orElse(0L);
        mark = anyMark.filter(found -> found.index() > 0 && found.index() >= snapshotIndex);
        final Optional<Storage.Committed> origin = origin(storage, mark);
        final RecoveredLog recovered = recoveredLog(log, origin, onDisk.isPresent());
        terms = recovered.terms();
        configurations = configurations(config, storage, mark, recovered.leadsToSnapshot(), history);
        history.endRecovery(recovered.leadsToSnapshot() ? log.firstIndex() - 1 : origin.orElseThrow().index(),
            ((Members) configurations.newest()).version());
        requireVersions(origin);
        final Optional<GivenState> given = GivenState.find(config, storage, stateMachine, note,
            origin.map(Storage.Committed::index).orElse(0L),
            anyMark.filter(found -> found.storeId() == storage.identity().storeId()).isPresent());
        onDisk.ifPresent(state -> state.begin(mark, given.filter(GivenState::mayBeMarked).isPresent()));
        firstState = new FirstState.Start(given, onDisk.isPresent(),
            given.isPresent() && config.stateHashEvery() > 0 ? onDisk.map(MarkedState::checksum).orElse(0L) : 0,
            versions.oldest());
        storage.noteStateOnDisk(onDisk.isPresent());
        if (!recovered.leadsToSnapshot()) {
            origin.ifPresent(entry -> log.reset(entry.index(), entry.term()));
        }
        commitIndex = commitIndex(storage, terms, origin);
        history.onCommit(commitIndex, configurations);
        reinstatement = new Reinstatement(storage, configurations, commitIndex, config.rebuild());
        settings = settings(config, reinstatement.identity());
    }

    /**
     * Returns whether this member has lost data and was started for an unsafe recovery. The result stays true after
     * that recovery.
     */
    boolean recovers() {
        return settings.rebuilt() && settings.unsafeRecovery();
    }

    RaftCore newCore(Rows rows, Effects effects, RandomGenerator random, long nowNs) {
        final RaftCore core = new RaftCore(settings, rows, configurations, votes.currentTerm(), votes.votedFor(),
            terms, commitIndex, effects, random, nowNs);
        if (storage.isSecondFounding()) {
            core.belonging().onSecondFounding();
        }
        if (foundedAlone(config, storage)) {
            core.belonging().onFoundedAlone();
        }
        return core;
    }

    private static void requireFit(RaftConfig config, Storage storage) {
        final Storage.Identity identity = storage.identity();
        if (identity.nodeId() != config.nodeId()) {
            throw new RaftException("this directory belongs to node " + identity.nodeId() + ", not to node "
                + config.nodeId() + ": start each node on its own directory");
        }
        final int maxCommandLength = storage.log().maxCommandLength();
        if (maxCommandLength < config.maxCommandBytes()) {
            throw new RaftException("this log takes commands of at most " + maxCommandLength + " bytes, but "
                + config.maxCommandBytes() + " are configured: lower maxCommandBytes, on all members, or give the log"
                + " larger segments and more memory");
        }
        if (config.unsafeRecovery() && identity.durability() != Durability.MEMORY_QUORUM) {
            throw new RaftException("an unsafe recovery is for nodes of durability " + Durability.MEMORY_QUORUM
                + "; this node's is " + identity.durability() + ": start it without, and rebuild it where it is"
                + " damaged");
        }
    }

    /** Throws if this program is too old or too new for the directory. It must precede all changes to the state. */
    private void requireVersions(Optional<Storage.Committed> origin) {
        final Members newest = (Members) configurations.newest();
        versions.requireNotTooOld(newest.version());
        if (origin.isPresent()) {
            versions.requireNotTooNew(((Members) configurations.at(origin.get().index())).version());
        } else if (newest.level() > Levels.FIRST) {
            versions.requireNotTooNew(history.first());
        } else if (versions.oldest() > 0 && !FirstVersion.holdsOnlyNoOps(storage.log())) {
            versions.requireNotTooNew(0);
        }
        if (newest.level() == Levels.FIRST && storage.upgradesByItself()) {
            final int first = config.noOpPerTerm() ? Math.min(config.foundingVersion(), versions.newest()) : 0;
            if (!versions.contains(first)) {
                throw new IllegalArgumentException("this group is to begin at version " + first + ", and the state"
                    + " machine knows " + versions + ": "
                    + (config.noOpPerTerm() ? "correct foundingVersion" : "turn noOpPerTerm on"));
            }
        }
    }

    /**
     * Throws {@code RaftException} if {@code transport} lacks the address of a configured peer. It checks neither a
     * shared transport nor a group of {@linkplain Levels level} 2 or higher, which learns addresses from the log and
     * the peers.
     */
    static void requirePeers(RaftConfig config, Members members, Transport transport) {
        if (transport instanceof SharedTransport) {
            return; // a host may learn the address later
        }
        for (final int id : config.members()) {
            if (members.level() < Levels.MEMBERS && id != config.nodeId() && !transport.hasPeer(id)) {
                throw new RaftException("node " + id + " is among the members " + config.members()
                    + ", but the transport has no address for it: give both the same members");
            }
        }
    }

    /**
     * Reads the memberships from the mark or the newest snapshot, and then from the log. If none of them names the
     * members, those of {@link #founders} apply.
     *
     * @param leadsToSnapshot false if the log is about to be reset, so that its memberships are ignored
     * @throws RaftException when the directory was made for other founders
     */
    private static Configurations configurations(RaftConfig config, Storage storage, Optional<StateMark> mark,
                                                 boolean leadsToSnapshot, VersionHistory history) {
        final Configurations configurations = mark.map(StateMark::members)
            .orElseGet(() -> storage.snapshots().newest().flatMap(storage.snapshots()::membersOf))
            .map(entry -> new Configurations(entry.index(), new Members(entry.membership())))
            .orElseGet(() -> new Configurations(0, founders(config, storage.identity())));
        if (leadsToSnapshot) {
            storage.log().recoveredConfigurations((index, term, kind, buffer, offset, length) -> {
                history.onRecovered(index, buffer, offset, length);
                if (index > configurations.newestIndex()) {
                    configurations.append(index, new Members(Membership.decode(buffer, offset, length)));
                }
                return true;
            });
        }
        if (configurations.newestIndex() == 0 && storage.identity().standing() != Standing.JOINING) {
            storage.requireFounders(config.members()); // last: it may write
        }
        return configurations;
    }

    /**
     * Returns whether this directory was made to found a group of one. If the storage lists no founders yet, the check
     * may store the configured member as such. Damage to that list is only logged, since the log names the members.
     */
    private static boolean foundedAlone(RaftConfig config, Storage storage) {
        if (!storage.upgradesByItself() || config.members().size() > 1) {
            return false;
        }
        try {
            storage.requireFounders(config.members());
            return true;
        } catch (LogCorruptException | StorageException unreadable) {
            FileFailures.rethrowUnlessDamage(unreadable);
            LOGGER.log(System.Logger.Level.WARNING, storage.groupName() + "-" + config.nodeId() + ": starts, but may"
                + " overlook a second founding of its group, since " + unreadable.getMessage());
            return false;
        } catch (RaftException madeForOthers) { // once the log names the members, the configured ones may differ
            return false;
        }
    }

    /** Returns the configured members, or none for a joining node, which learns them from the group. */
    private static Members founders(RaftConfig config, Storage.Identity identity) {
        return Members.founding(identity.standing() == Standing.JOINING ? Set.of() : config.members());
    }

    private static Settings settings(RaftConfig config, Storage.Identity identity) {
        final int[] peerIds = config.members().stream().mapToInt(Integer::intValue)
            .filter(id -> id != config.nodeId()).toArray();
        return new Settings(config.nodeId(), peerIds, config.electionTimeout().toNanos(),
            config.heartbeatInterval().toNanos(), RESEND_NS,
            config.diskStallTimeout().toNanos(), config.preVote(), config.checkQuorum(),
            config.noOpPerTerm(), identity.voter(),
            identity.standing() == Standing.REBUILDING || identity.standing() == Standing.VOTE_LOST,
            identity.standing() == Standing.VOTE_LOST, config.unsafeRecovery(),
            identity.standing() == Standing.JOINING, identity.storeId(), config.handOverWhenStalled());
    }

    /** A rebuild may end before its state on disk is cleared, and the next start then lacks the option. */
    private boolean isRebuilt() {
        return storage.identity().standing() == Standing.VOTE_LOST || (config.rebuild() && !storage.identity().voter());
    }

    /** Returns the last entry that the initial state covers, or empty if the member starts without a state. */
    private static Optional<Storage.Committed> origin(Storage storage, Optional<StateMark> mark) {
        return mark.map(found -> new Storage.Committed(found.index(), found.term())).or(
            () -> storage.snapshots().newest().map(found -> new Storage.Committed(found.index(), found.term())));
    }

    /** Returns the highest index known to be committed, or 0. */
    private static long commitIndex(Storage storage, LogTerms terms, Optional<Storage.Committed> origin) {
        return Math.max(origin.map(Storage.Committed::index).orElse(0L), storage.committed()
            .filter(entry -> terms.holds(entry.index(), entry.term())).map(Storage.Committed::index).orElse(0L));
    }

    /**
     * Holds the terms of the recovered log. {@code leadsToSnapshot} is false if the log lacks the last entry that the
     * initial state covers, so that the log must be reset.
     */
    private record RecoveredLog(LogTerms terms, boolean leadsToSnapshot) {
    }

    /**
     * Reads the terms of the recovered log, and checks whether it holds the entry {@code origin}. It may not, after a
     * crash between installing a snapshot and resetting the log. A mark may be ahead of the log as well, since a member
     * applies entries before its own disk has them.
     */
    private static RecoveredLog recoveredLog(RaftLog log, Optional<Storage.Committed> origin, boolean isOnDisk) {
        final LogTerms terms = new LogTerms();
        terms.recoveredBase(log.firstIndex() - 1, log.baseTerm());
        log.recoveredTerms(terms::recovered);
        final long covered = origin.map(Storage.Committed::index).orElse(0L);
        if (covered < log.firstIndex() - 1) {
            throw new LogCorruptException("the log begins with entry " + log.firstIndex() + ", but the "
                + (isOnDisk ? "state on disk" : "newest intact snapshot") + " covers entries up to " + covered
                + ": those between are lost here; start this node with "
                + "BalsaNode.rebuild(true), so that its peers restore them");
        }
        return new RecoveredLog(terms,
            origin.filter(entry -> terms.recoveredSnapshot(entry.index(), entry.term())).isEmpty());
    }
}
