package io.balsa.node;

import java.util.Optional;
import java.util.OptionalLong;

import io.balsa.mmap.shared.GroupFolder;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.NullMarked;

/**
 * Describes a group whose member a host has on its disk, as {@link BalsaHost#storedGroups} has found it.
 *
 * <pre>{@code
 * TypedNode<Add, Long> node = TypedNode.start(stored.member(), new Tally());
 * }</pre>
 */
@NullMarked
public final class StoredGroup {
    private final BalsaHost host;
    private final GroupFolder folder;

    StoredGroup(BalsaHost host, GroupFolder folder) {
        this.host = host;
        this.folder = folder;
    }

    /** Returns the group's name, which is that of its directory. */
    public String name() {
        return folder.name();
    }

    /** Returns the {@linkplain BalsaNode#generation generation}, or 0 if the group is unconfirmed. */
    public long generation() {
        return folder.generation();
    }

    /** Returns the cluster id, or empty if no readable file has it. A confirmed group always has one. */
    public OptionalLong clusterId() {
        return folder.clusterId().map(OptionalLong::of).orElse(OptionalLong.empty());
    }

    /**
     * Returns whether the directory is known to hold the group of this name. That is so if the cluster id follows from
     * the name and the stored generation, or the program has started it under this name with its
     * {@linkplain BalsaNode#clusterId(long) id}. A renamed copy is unconfirmed until then, as is a restored group.
     */
    public boolean isConfirmed() {
        return folder.isConfirmed();
    }

    /**
     * Returns one line that says what is wrong with the directory and what to do, or empty if it is confirmed and
     * sound. A start may still succeed, as when the log makes up for a damaged snapshot. Only a start checks a state on
     * disk, and the snapshots of its member.
     */
    public Optional<String> trouble() {
        return folder.trouble();
    }

    /**
     * Returns a new builder for the member, with the stored name, generation, cluster id, durability and members. Add
     * the program's settings, such as {@code raft} and {@code log}, and start it. It needs neither {@code bootstrap}
     * nor {@code joining}. With {@code rebuild(true)}, the peers refill a damaged member.
     *
     * @throws RaftException with the {@link #trouble}, when the group is unconfirmed, or its first start ended before
     *     the founders were stored
     */
    public BalsaNode member() {
        if (!folder.isDescribed()) {
            throw new RaftException(trouble().orElseThrow());
        }
        final BalsaNode member = host.storedMember(name(), folder.founders()).generation(generation())
            .clusterId(clusterId().orElseThrow());
        folder.durability().ifPresent(member::durability);
        return member;
    }

    /** Returns the name, the generation and any trouble, for a log line. */
    @Override
    public String toString() {
        return "group " + name() + (isConfirmed() ? ", generation " + generation() : "")
            + trouble().map(line -> ": " + line).orElse("");
    }
}
