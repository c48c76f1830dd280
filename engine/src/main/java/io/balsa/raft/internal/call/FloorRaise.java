package io.balsa.raft.internal.call;

import java.util.Optional;
import java.util.function.LongPredicate;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.identity.Credentials;
import io.balsa.raft.internal.identity.Registrar;
import io.balsa.raft.internal.identity.Upgrades;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Levels;

/**
 * Raises a group that has a membership entry to {@link Levels#FLOOR}, and admits no command until then. A group at
 * level 1 is left to {@link Upgrades}, since its first membership needs all founders. Only the loop thread uses this
 * class.
 *
 * <p>The leader waits for no silent member. A follower only names a member that knows too low a level.
 *
 * <p>A member without {@linkplain Upgrades#hasFloor a floor} does none of this, and serves at the group's level.
 */
public final class FloorRaise {
    private static final int NO_ROW = -1;

    private final RaftCore core;
    private final Configurations configurations;
    private final Links links;
    private final Credentials credentials;
    private final Registrar registrar;
    private final LongPredicate precedeUpgrade;
    private final boolean hasFloor;
    private final long electionTimeoutNs;
    private final long heartbeatNs;

    /** The term in which this member last knew a leader below the floor. The fields below belong to that term. */
    private long term;
    private long termSinceNs;
    /** The earliest time of the next attempt. */
    private long attemptNs;
    /** The row of a member below the floor, or {@link #NO_ROW}. A leader counts only live members. */
    private int lowRow = NO_ROW;

    /**
     * Creates the rule of one member.
     *
     * @param precedeUpgrade takes the nanoseconds that the raise has waited, and writes the time entry that must
     *     precede it; it returns false if the raise is to wait longer
     */
    public FloorRaise(RaftConfig config, RaftCore core, Configurations configurations, Links links,
                      Credentials credentials, Upgrades upgrades, Registrar registrar, LongPredicate precedeUpgrade) {
        this.core = core;
        this.configurations = configurations;
        this.links = links;
        this.credentials = credentials;
        this.registrar = registrar;
        this.precedeUpgrade = precedeUpgrade;
        hasFloor = upgrades.hasFloor();
        electionTimeoutNs = config.electionTimeout().toNanos();
        heartbeatNs = config.heartbeatInterval().toNanos();
    }

    /** Returns whether the log lacks the raise. It need not be committed, since later entries commit only with it. */
    public boolean holdsCommands() {
        return newest().level() < Levels.FLOOR && reaches(Levels.FLOOR);
    }

    /** Returns whether the group has {@code level}, or gets it by this rule, so that a caller should wait for it. */
    public boolean reaches(int level) {
        return hasFloor && level <= Levels.FLOOR && newest().level() > Levels.FIRST;
    }

    /** Returns whether this leader has yet to write the raise, and no member keeps it from that. */
    boolean isImminent() {
        return holdsCommands() && lowRow == NO_ROW && credentials.firstStates().difference().isEmpty();
    }

    /** Writes the raise as leader. It is called in every cycle, before other changes. */
    public void poll(long nowNs) {
        lowRow = NO_ROW;
        if (!holdsCommands() || core.leaderId() == Outcome.Rejected.NO_LEADER) {
            return;
        }
        if (term != core.currentTerm()) {
            term = core.currentTerm();
            termSinceNs = nowNs;
            attemptNs = nowNs;
        }
        final boolean leads = core.role() == Role.LEADER;
        for (int row = 0; row < links.rows().count() && lowRow == NO_ROW; row++) {
            lowRow = isLowMember(row) && (!leads || isLive(row, nowNs)) ? row : NO_ROW;
        }
        if (leads && isImminent() && nowNs - attemptNs >= 0 && core.administration().mayChange()
            && precedeUpgrade.test(nowNs - termSinceNs)) {
            attemptNs = nowNs + heartbeatNs; // each attempt that the core refuses costs a time entry
            core.administration().change(registrar.at(Levels.FLOOR), nowNs);
        }
    }

    private boolean isLowMember(int row) {
        return !links.isFree(row) && links.isKnown(row) && credentials.speaks(row) < Levels.FLOOR
            && newest().isMember(links.id(row));
    }

    /** Followers send each other nothing, so a new leader can judge silence only after an election timeout. */
    private boolean isLive(int row, long nowNs) {
        return nowNs - termSinceNs < electionTimeoutNs || !links.isSilent(row, electionTimeoutNs, nowNs);
    }

    /** Says what keeps the group below the floor, if an operator must act. */
    public Optional<String> describeTrouble() {
        if (!holdsCommands() || lowRow == NO_ROW) {
            return Optional.empty();
        }
        return Optional.of("commands need the group to rise from level " + newest().level() + " to " + Levels.FLOOR
            + ", and node " + links.id(lowRow) + " knows level " + credentials.speaks(lowRow) + " only: stop that node,"
            + " and start it on this release with a Storage of level " + Levels.FLOOR);
    }

    private Members newest() {
        return (Members) configurations.newest();
    }
}
