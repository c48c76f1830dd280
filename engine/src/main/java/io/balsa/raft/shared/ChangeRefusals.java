package io.balsa.raft.shared;

import java.util.List;

/**
 * Holds the words by which programs recognize why a change of members was refused. A refusal travels between versions
 * as text alone, so these words must stay. They begin the reason, since its rest may quote a caller's address.
 */
public final class ChangeRefusals {
    public static final String CLOSED = "this node is closed";
    public static final String STOPPING = "this node is stopping";
    public static final String UNDER_WAY = "another change is under way";
    public static final String OVERTAKEN = "another change or an election came between";
    public static final String NO_MAJORITY = "no majority";
    public static final String AWAITS_FOUNDERS = "this new group waits for all its founders";
    /** Ends the advice that follows {@link #AWAITS_FOUNDERS}. The store replaces these words with its command. */
    public static final String BOOTSTRAP_EACH = "give each founder BalsaNode.bootstrap(true)";
    /** Also begins the {@code quorumTrouble} of a leader that refuses all commands for this reason. */
    public static final String NO_VERSION = "this group has no version yet that suits all its founders";
    public static final String CANCELLED = "another caller cancelled this change";
    /** Begins the refusal of an upgrade, which goes on to list the members that are silent or too old. */
    public static final String LEVEL_STAYS = "the group stays at level ";
    /** Marks a member in that list whose program is too old. */
    public static final String KNOWS_LEVEL = " knows level ";
    /** Says how a group gets a level up to the floor. */
    public static final String HOW_TO_RISE = "start all members on this release, with a Storage of level 9; only with"
        + " noOpPerTerm(false), then run `member upgrade` or ask for Change.upgrade()";
    /** Begins the refusal of a raise, which goes on to list the members that are silent or unfit. */
    public static final String VERSION_STAYS = "the group stays at version ";
    /** Marks an unfit member in that list. */
    public static final String KNOWS = " knows ";

    private static final List<String> TEMPORARY =
        List.of(CLOSED, STOPPING, UNDER_WAY, OVERTAKEN, NO_MAJORITY, AWAITS_FOUNDERS);

    private ChangeRefusals() {
    }

    /** Refuses a raise in the name of a leader that declares no version, and so may not understand the request. */
    public static String ofUndeclaredLeader(int leader, int version) {
        return VERSION_STAYS + "0: node " + leader + KNOWS + "version 0 only; start a release that knows version "
            + version + " on all members, then ask again";
    }

    /** Returns whether the obstacle ends once the members run and other changes are complete. */
    public static boolean isTemporary(String reason) {
        return TEMPORARY.stream().anyMatch(reason::startsWith)
            || (reason.startsWith(LEVEL_STAYS) && !reason.contains(KNOWS_LEVEL))
            || (reason.startsWith(VERSION_STAYS) && !reason.substring(0, reason.indexOf(';') + 1).contains(KNOWS));
    }
}
