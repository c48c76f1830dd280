package io.balsa.raft.internal.identity;

import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.identity.PeerVersions.Claim;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.shared.ChangeRefusals;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;

/**
 * Chooses the {@linkplain io.balsa.raft.spi.Versioned version} of a group's first membership: the newest that all
 * founders know and want. A command before that entry runs under version 0, and so pins the group there. The leader
 * therefore holds commands back while it waits for the founders.
 */
public final class FirstVersion {
    private static final long NEVER = Long.MAX_VALUE;

    private final RaftCore core;
    private final Configurations configurations;
    private final RaftLog log;
    private final MemberVersions members;
    private final long waitNs;
    private final int oldest;
    /** Whether this member may want a group to begin above version 0. It is cleared once the log has a command. */
    private boolean mayBeginLater;
    private long heldSinceNs = NEVER;

    /** Says what a leader does with a command. */
    public enum Admission {
        TAKE, HOLD, REFUSE
    }

    /** {@code waitNs} is how long commands wait for the founders. */
    public FirstVersion(RaftConfig config, RaftCore core, Configurations configurations, RaftLog log,
                        MemberVersions members, long waitNs) {
        this.core = core;
        this.configurations = configurations;
        this.log = log;
        this.members = members;
        this.waitNs = waitNs;
        oldest = members.own().range().oldest();
        mayBeginLater = members.own().founding() > 0 && config.noOpPerTerm();
    }

    /** Returns whether {@code log} begins at entry 1, and has nothing for a state machine. */
    public static boolean holdsOnlyNoOps(RaftLog log) {
        return log.firstIndex() == 1 && (log.lastIndex() == 0 || log.lastIndex() == log.read(1, log.lastIndex(),
            (index, term, kind, buffer, offset, length) -> kind == RaftLog.NO_OP));
    }

    /** Returns the version for the first membership at {@code level}, or empty if a founder is unheard or unfit. */
    OptionalInt choose(int level) {
        int lowest = 0;
        int highest = mayBeginLater && level >= Levels.VERSIONS && holdsOnlyNoOps(log) ? Integer.MAX_VALUE : 0;
        for (final int founder : newest().voters()) {
            final Optional<Claim> claim = members.of(founder);
            if (claim.isEmpty()) {
                return OptionalInt.empty();
            }
            lowest = Math.max(lowest, claim.get().range().oldest());
            highest = Math.min(highest, claim.get().founding());
        }
        return lowest <= highest ? OptionalInt.of(highest) : OptionalInt.empty();
    }

    /** Returns whether {@link #admit} can ever say more than {@code TAKE}. A first membership may yet be truncated. */
    public boolean mayHoldCommands() {
        return newest().level() == Levels.FIRST || members.own().range().newest() > 0;
    }

    /** After the wait the group serves under version 0, unless a founder is known to lack that. */
    public Admission admit(long nowNs) {
        if (newest().level() > Levels.FIRST) {
            return Admission.TAKE;
        }
        if (heldSinceNs == NEVER) {
            mayBeginLater = mayBeginLater && holdsOnlyNoOps(log);
            heldSinceNs = nowNs;
        }
        if (mayBeginLater && nowNs - heldSinceNs < waitNs) {
            return Admission.HOLD;
        }
        return lacksVersionZero() ? Admission.REFUSE : Admission.TAKE;
    }

    private boolean lacksVersionZero() {
        boolean isLacking = oldest > 0;
        for (final int founder : newest().voters()) {
            isLacking |= members.needsLaterVersion(founder);
        }
        return isLacking;
    }

    /** Says why this leader's group cannot begin at any version, if that is so. */
    public Optional<String> describeTrouble() {
        if (core.role() != Role.LEADER || newest().level() > Levels.FIRST) {
            return Optional.empty();
        }
        return lacksVersionZero() && choose(Levels.newest()).isEmpty() ? Optional.of(describeFounders())
            : Optional.empty();
    }

    /** Lists what each founder knows, and the remedy. */
    public String describeFounders() {
        return ChangeRefusals.NO_VERSION + ": " + Arrays.stream(newest().voters())
            .mapToObj(founder -> "node " + founder + members.of(founder).map(FirstVersion::describe)
                .orElse(" does not answer"))
            .collect(Collectors.joining(", ")) + ". Start all founders with releases that share a version, which must"
            + " be 0 if the group has taken a command";
    }

    private static String describe(Claim claim) {
        return ChangeRefusals.KNOWS + claim.range()
            + (claim.founding() < claim.range().newest() ? " and has foundingVersion " + claim.founding() : "");
    }

    private Members newest() {
        return (Members) configurations.newest();
    }
}
