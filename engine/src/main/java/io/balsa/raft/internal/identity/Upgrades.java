package io.balsa.raft.internal.identity;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.QuorumTrouble;
import io.balsa.raft.shared.ChangeRefusals;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.spi.RaftLog;

/**
 * Decides to which {@linkplain Levels level} a group may rise; the leader acts on it. A higher level shuts older
 * programs out, so every member must know it. A group leaves level 1 by itself once all its founders are heard, and
 * {@code FloorRaise} takes a group from a later level to {@link Levels#FLOOR}. A group whose state machine
 * {@linkplain io.balsa.raft.shared.CountsGaps counts gaps}, which is the store, goes on to {@link Levels#GAPS} while it
 * serves. Any other raise needs an operator.
 */
public final class Upgrades {
    /** Stands for the level of a member that does not answer. */
    private static final int SILENT = 0;
    private static final int TIMEOUTS_TO_RISE = 10;

    private final RaftCore core;
    private final RaftLog log;
    private final Links links;
    private final Credentials credentials;
    private final QuorumTrouble trouble;
    private final boolean isFounder;
    /** Whether the engine may append entries itself. A program that turns no-ops off expects only its commands. */
    private final boolean writesOwnEntries;
    /** A member that was silent for this long may have been replaced by an older program. */
    private final long silenceNs;

    /** {@code isFounder} is this member's {@link io.balsa.raft.spi.Storage#upgradesByItself}. */
    public Upgrades(RaftConfig config, RaftCore core, RaftLog log, Links links, Credentials credentials,
                    QuorumTrouble trouble, boolean isFounder) {
        this.trouble = trouble;
        this.core = core;
        this.log = log;
        this.links = links;
        this.credentials = credentials;
        this.isFounder = isFounder;
        writesOwnEntries = config.noOpPerTerm();
        silenceNs = config.electionTimeout().toNanos();
    }

    /** Returns the level that an upgrade reaches: the newest that this node knows. */
    public int target() {
        return credentials.ownLevel();
    }

    /** Names the founders for which a new group waits, and the remedy. Any thread may call it. */
    public Optional<String> foundingTrouble() {
        return trouble.foundingTrouble();
    }

    /** Returns how long callers wait for a new group to leave level 1, once it has a leader. */
    public long riseNs() {
        return TIMEOUTS_TO_RISE * silenceNs;
    }

    /** Returns whether this member takes a group to {@link Levels#FLOOR} without an operator. */
    public boolean hasFloor() {
        return writesOwnEntries && target() >= Levels.FLOOR;
    }

    /**
     * Returns the level to which a group at level 1 may now rise without an operator; 1 if it must stay. A group that
     * is {@linkplain #isJustFounded new} gets the newest level that all founders know. Any other gets at most the
     * floor, so that it can return to the release before. It stays while only some founders know the floor, since at
     * a level in between those would take no command.
     */
    public int levelOfFirstMembership(int[] founders, long nowNs) {
        int common = target();
        int highest = target();
        for (final int founder : founders) {
            final int row = links.rowOf(founder);
            if (row >= 0 && credentials.committedLevel(row) > Levels.FIRST) {
                return Levels.FIRST; // it belongs to an earlier founding, and naming it would let this one grow
            }
            common = Math.min(common, levelOf(founder, nowNs));
            highest = Math.max(highest, levelOf(founder, nowNs));
        }
        if (common > Levels.FIRST && isJustFounded()) {
            return common;
        }
        final boolean wouldServe = common >= Levels.FLOOR || highest < Levels.FLOOR;
        return writesOwnEntries && wouldServe ? Math.clamp(common, Levels.FIRST, Levels.FLOOR) : Levels.FIRST;
    }

    /** Returns whether a group at level 1 seems new, and only silent founders keep it from rising. */
    public boolean awaitsFounders(int[] founders, long nowNs) {
        boolean isOneSilent = false;
        for (final int founder : founders) {
            final int level = levelOf(founder, nowNs);
            if (level == Levels.FIRST) {
                return false;
            }
            isOneSilent |= level == SILENT;
        }
        return isOneSilent && ((writesOwnEntries && isFounder) || isJustFounded());
    }

    /**
     * Returns whether the group is in its first leader's term, or its log holds only the first entries of leaders. It
     * is then new, whichever version formatted its directories.
     */
    public boolean isJustFounded() {
        return writesOwnEntries && log.firstIndex() == 1
            && (core.termAt(1) == core.currentTerm() || eachTermHasOneEntry());
    }

    private boolean eachTermHasOneEntry() {
        for (long index = core.lastIndex(); index > 1; index--) {
            if (core.termAt(index) == core.termAt(index - 1)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether each member answers this leader, and knows {@code level}. */
    boolean isKnownToAll(int level, Membership members, long nowNs) {
        return members.members().stream().allMatch(member -> levelOf(member.id(), nowNs) >= level);
    }

    /** Names each member that keeps the group from the {@link #target}, and why, as a part of a sentence. */
    public List<String> obstacles(Membership members, long nowNs) {
        final List<String> reasons = new ArrayList<>();
        for (final Member member : members.members()) {
            final int level = levelOf(member.id(), nowNs);
            if (level < Math.max(target(), Levels.MEMBERS)) {
                reasons.add("node " + member.id()
                    + (level == SILENT ? " does not answer" : ChangeRefusals.KNOWS_LEVEL + level + " only"));
            }
        }
        return reasons;
    }

    private int levelOf(int member, long nowNs) {
        final int row = links.rowOf(member);
        if (row < 0) {
            return credentials.ownLevel();
        }
        // Only a leader can judge silence, since followers send each other nothing.
        final boolean isSilent = core.role() == Role.LEADER && links.isSilent(row, silenceNs, nowNs);
        return links.isKnown(row) && !isSilent ? credentials.speaks(row) : SILENT;
    }
}
