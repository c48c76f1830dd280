package io.balsa.raft;

import io.balsa.raft.spi.Levels;
import org.jspecify.annotations.NullMarked;

/**
 * Describes the wanted members of a group, for {@link RaftNode#change}. A change is idempotent: a second caller waits
 * for the same result.
 *
 * <p>The leader refuses a malformed address, that of another member that stays, and that of a running node of another
 * group with the same cluster id. It also refuses to add a member again at another address: only {@link Move} and the
 * promotion of a learner change a member's address.
 */
@NullMarked
public sealed interface Change {
    /** Adds a server as a voter, or promotes a member that does not vote. */
    record Add(int id, String address) implements Change {
    }

    /** Adds a learner, which replicates the log without voting, such as a remote standby or a read replica. */
    record AddLearner(int id, String address) implements Change {
    }

    /** Replaces the voter {@code leaving}, which may be dead, by the server {@code id}. The group keeps serving. */
    record Replace(int leaving, int id, String address) implements Change {
    }

    /** Removes the member {@code id}. */
    record Remove(int id) implements Change {
    }

    /** Changes the address of the member {@code id}. */
    record Move(int id, String address) implements Change {
    }

    /**
     * Abandons the newcomers that are still catching up, and keeps the members that they were to replace. A learner
     * that was to vote stays a learner. So does a newcomer that has answered, once the log is compacted and no
     * longer tells the two apart. Once the newcomers vote it is too late, and refused.
     */
    record Cancel() implements Change {
    }

    /**
     * Raises the group to the leader's newest feature level, in one step; older programs then refuse its data. Every
     * member must answer and know that level. A new group does this by itself. All other changes need
     * {@link Levels#MEMBERS}.
     */
    record Upgrade() implements Change {
    }

    /**
     * Returns a change that makes the server {@code id} a voter, whether it is new or a learner. For a listed voter the
     * leader waits up to two election timeouts to hear it, and refuses if it runs on a directory that never votes.
     */
    static Change add(int id, String address) {
        return new Add(id, address);
    }

    /** Returns a change that adds the server {@code id} as a learner, which has no vote. */
    static Change addLearner(int id, String address) {
        return new AddLearner(id, address);
    }

    /** Returns a change that puts {@code id} in the place of {@code leaving}. A repetition acts as {@link #add}. */
    static Change replace(int leaving, int id, String address) {
        return new Replace(leaving, id, address);
    }

    /** Returns a change that removes the member {@code id}. */
    static Change remove(int id) {
        return new Remove(id);
    }

    /**
     * Returns a change that gives the member {@code id} a new address. Restart the member there first: a running member
     * announces its own address again, and the leader refuses any other for itself.
     */
    static Change move(int id, String address) {
        return new Move(id, address);
    }

    /** Returns a change that abandons the new members that are still catching up; see {@link Cancel}. */
    static Change cancel() {
        return new Cancel();
    }

    /**
     * Returns a change that raises the group to the newest {@linkplain Levels feature level}. A group reaches
     * {@link Levels#FLOOR} without it, unless its members turn {@code noOpPerTerm} off.
     */
    static Change upgrade() {
        return new Upgrade();
    }
}
