package io.balsa.node;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.mmap.MmapStorage;
import io.balsa.mmap.shared.RebuildGuard;
import io.balsa.mmap.shared.tools.GuardedRebuild;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StorageException;

/**
 * Keeps a group's only voter from a rebuild. No leader could refill that member, so its state may be the last copy.
 *
 * @param given the ids of the members that the start was configured with
 * @param areNamed whether the program has chosen {@code given}, which is otherwise a host's default
 * @param mark the mark of the member's state on disk, if that covers an entry
 */
record SoleVoter(Path dir, int id, Set<Integer> given, boolean areNamed, boolean isOnDisk, Optional<StateMark> mark)
    implements RebuildGuard {
    /** Matches the end of a refusal that advises a rebuild. The storage and the engine do not know who else votes. */
    private static final Pattern ADVICE =
        Pattern.compile("(?:, and|, or|;) start (?:this node|it) with BalsaNode\\.rebuild\\(true\\).*");
    /** Marks advice that has its own condition. */
    private static final String CONDITION = "a majority serves without this node";

    @Override
    public void beforeLoss(Optional<Membership> members) {
        if (isSoleIn(members)) {
            throw new RaftException("directory " + dir + " is not rebuilt, since that would give up the last copy of"
                + " the state: " + cure());
        }
    }

    /** Returns {@code refusal}, with a cure that works in place of any advice to rebuild a sole voter. */
    RaftException advise(RaftException refusal) {
        final String message = String.valueOf(refusal.getMessage());
        final Matcher advice = ADVICE.matcher(message);
        if (!advice.find() || message.contains(CONDITION) || !isSole()) {
            return refusal;
        }
        final String line = message.substring(0, advice.start()) + "; " + cure();
        return switch (refusal) {
            case LogCorruptException damage -> new LogCorruptException(line);
            case StorageException failure -> new StorageException(line, failure.getCause());
            default -> new RaftException(line, refusal.getCause());
        };
    }

    private boolean isSole() {
        try {
            return isSoleIn(GuardedRebuild.membersIn(dir, mark));
        } catch (RaftException unreadable) {
            return isSoleIn(mark.flatMap(StateMark::members).map(Membership.Entry::membership));
        }
    }

    /**
     * Judges by the newest membership that can be read. A damaged log may have named more voters, so a named member
     * that the membership lacks then counts as one. A mark may be outdated too, but nothing sets its state aside, so
     * that step is left to the operator.
     */
    private boolean isSoleIn(Optional<Membership> stored) {
        if (stored.isEmpty()) {
            return given.equals(Set.of(id));
        }
        final Membership members = stored.get();
        return members.members().stream().allMatch(member -> (member.votes() || member.voted()) == (member.id() == id))
            && (mark.isPresent() || !areNamed || given.stream().allMatch(member -> members.find(member).isPresent())
                || !GuardedRebuild.hasDamagedLog(dir));
    }

    private String cure() {
        return "node " + id + " is its group's only voter, so no peer can restore it; if its files were only moved, put"
            + " them back; else " + lastResort() + ". If the group has other voters, or another group is the real one,"
            + " move this node's directory" + (isOnDisk ? " and its state on disk" : "") + " away, and rebuild it with"
            + " those voters among the members";
    }

    private String lastResort() {
        if (mark.isPresent()) {
            return "rescue its state on disk with an empty folder as the survivor, and restore that backup";
        }
        return isOnDisk && MmapStorage.isEmpty(dir)
            ? "found a new group with BalsaNode.bootstrap(true), which keeps the state on disk"
            : "restore a backup or its newest sound snapshot";
    }
}
