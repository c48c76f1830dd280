package io.balsa.raft.internal.identity;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.IntSupplier;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.identity.PeerVersions.Claim;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.status.VersionHistory;
import io.balsa.raft.internal.status.VersionRange;
import io.balsa.raft.shared.ChangeRefusals;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;

/**
 * Compares the {@linkplain io.balsa.raft.spi.Versioned versions} of all members, this one included: which keep the
 * group from a raise, which cannot follow it, and what an operator sees. {@link Credentials} does the fencing.
 */
public final class MemberVersions {
    private static final int MAX_PAUSE_TIMEOUTS = 64;

    private final RaftCore core;
    private final Configurations configurations;
    private final Links links;
    private final Credentials credentials;
    private final VersionHistory history;
    private final IntSupplier stored;
    private final int selfId;
    private final int founding;
    private final long timeoutNs;
    private long askedNs;
    private long pauseNs;
    /** The versions that this member has last announced. */
    private int toldCommitted;
    private int toldStored;

    /** {@code stored} returns the version of this member's newest snapshot or checkpoint, or 0. */
    public MemberVersions(RaftConfig config, RaftCore core, Configurations configurations, Links links,
                          Credentials credentials, VersionHistory history, IntSupplier stored) {
        this.core = core;
        this.configurations = configurations;
        this.links = links;
        this.credentials = credentials;
        this.history = history;
        this.stored = stored;
        selfId = config.nodeId();
        final VersionRange own = credentials.ownVersions();
        founding = Math.clamp(config.foundingVersion(), own.oldest(), own.newest());
        timeoutNs = config.electionTimeout().toNanos();
    }

    /** Returns what this member's handshakes say. */
    Claim own() {
        return new Claim(credentials.ownVersions(), history.committed(), stored.getAsInt(), founding);
    }

    /** Returns the last claim of a member, or empty if it has sent no handshake. */
    Optional<Claim> of(int member) {
        if (member == selfId) {
            return Optional.of(own());
        }
        final int row = links.rowOf(member);
        return row >= 0 && links.isKnown(row) ? Optional.of(credentials.versions().of(row)) : Optional.empty();
    }

    /** Returns whether this peer has said that it lacks version 0. It allocates nothing. */
    boolean needsLaterVersion(int peer) {
        final int row = links.rowOf(peer);
        return row >= 0 && credentials.versions().of(row).range().oldest() > 0;
    }

    /** Returns why this leader cannot raise the group to {@code version}, or empty if it can. */
    public Optional<String> refuseRaise(int version, long nowNs) {
        final Membership members = newest().membership();
        if (version < members.version()) {
            return Optional.of("the group is at version " + members.version() + ", and a version never falls: declare"
                + " a newer one with the old rules");
        }
        final List<String> reasons = new ArrayList<>();
        boolean isOneSilent = false;
        for (final Member member : members.members()) {
            final int row = links.rowOf(member.id());
            final Optional<Claim> claim = of(member.id());
            if (claim.isEmpty() || (row >= 0 && links.isSilent(row, timeoutNs, nowNs))) {
                reasons.add("node " + member.id() + " does not answer");
                isOneSilent = true;
            } else if (!claim.get().range().contains(version)) {
                reasons.add("node " + member.id() + ChangeRefusals.KNOWS + claim.get().range());
            }
        }
        // A leader that has removed itself still applies what it appends.
        if (!newest().isMember(selfId) && !credentials.ownVersions().contains(version)) {
            reasons.add("node " + selfId + " still leads after its removal");
        }
        if (!reasons.isEmpty()) {
            return Optional.of(ChangeRefusals.VERSION_STAYS + members.version() + ": " + String.join(", ", reasons)
                + "; start a release that knows version " + version + " on all members, "
                + (isOneSilent ? "or remove those that are gone, " : "") + "then ask again");
        }
        return members.level() >= Levels.VERSIONS ? Optional.empty() : Optional.of("versions need level "
            + Levels.VERSIONS + ", and the group is at level " + members.level() + ": " + ChangeRefusals.HOW_TO_RISE);
    }

    /**
     * Asks the members that have yet to store the committed version for another handshake, which also tells a member
     * that was rolled back to stop. The pauses grow, since a machine without snapshots never stores a version.
     */
    public void poll(long nowNs) {
        if (history.committed() == 0) {
            return;
        }
        if (toldCommitted != history.committed() || toldStored != stored.getAsInt()) {
            toldCommitted = history.committed();
            toldStored = stored.getAsInt();
            pauseNs = timeoutNs;
            links.repeatHandshake();
        }
        if (nowNs - askedNs < pauseNs) {
            return;
        }
        askedNs = nowNs;
        pauseNs = Math.min(2 * pauseNs, MAX_PAUSE_TIMEOUTS * timeoutNs);
        for (int row = 0; row < links.rows().count(); row++) {
            if (!links.isFree(row) && credentials.versions().of(row).stored() < history.committed()
                && newest().isMember(links.id(row))) {
                links.repeatHandshake(row);
            }
        }
    }

    /**
     * Names a member that is fenced or gets nothing because of its versions, and the remedy. One that is too old may
     * have cost the group its leader, so any member names it.
     */
    public Optional<String> describeUnfit() {
        if (newest().level() == Levels.FIRST) {
            return Optional.empty();
        }
        final boolean leads = core.role() == Role.LEADER;
        for (int row = 0; row < links.rows().count(); row++) {
            if (links.isFree(row) || !links.isKnown(row)) {
                continue;
            }
            final VersionRange range = credentials.versions().of(row).range();
            if (!credentials.knowsVersion(row) && (leads || range.newest() < newest().version())
                && newest().isMember(links.id(row))) {
                return Optional.of("node " + links.id(row) + ChangeRefusals.KNOWS + range + ", and the group is at"
                    + " version " + newest().version() + ": it gets no entries, does not count, and its state is stale."
                    + " Start a release there that knows version " + newest().version());
            }
            if (leads && range.oldest() <= history.committed() && stored.getAsInt() < range.oldest()
                && core.nextIndex(row) <= history.indexOfRaiseTo(range.oldest())) {
                return Optional.of("node " + links.id(row) + ChangeRefusals.KNOWS + range + ", and waits for a snapshot"
                    + " of such a version, which this leader lacks. If none is being written, see why snapshots fail,"
                    + " take one at a leader that you trust if the states differ,"
                    + " or start a release there that knows version " + Math.max(stored.getAsInt(), history.first()));
            }
        }
        return Optional.empty();
    }

    public RaftMetrics.Versions report() {
        final Map<Integer, RaftMetrics.Versions.Member> known = new TreeMap<>();
        known.put(selfId, reportOf(own()));
        for (final Member member : newest().membership().members()) {
            of(member.id()).ifPresent(claim -> known.put(member.id(), reportOf(claim)));
        }
        final boolean knowsAll = !newest().isEmpty()
            && newest().membership().members().stream().allMatch(member -> known.containsKey(member.id()));
        return new RaftMetrics.Versions(history.committed(), newest().version(), Collections.unmodifiableMap(known),
            knowsAll ? known.values().stream().mapToInt(RaftMetrics.Versions.Member::stored).min()
                : OptionalInt.empty());
    }

    private static RaftMetrics.Versions.Member reportOf(Claim claim) {
        return new RaftMetrics.Versions.Member(claim.range().oldest(), claim.range().newest(), claim.stored());
    }

    private Members newest() {
        return (Members) configurations.newest();
    }
}
