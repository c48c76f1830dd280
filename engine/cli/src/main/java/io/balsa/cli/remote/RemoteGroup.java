package io.balsa.cli.remote;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.function.Supplier;

import io.balsa.admin.Group;
import io.balsa.cli.UsageException;
import io.balsa.client.Admin;
import io.balsa.client.AdminException;
import io.balsa.node.GroupMembers;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Membership;

/** Lets the shared commands reach a group through its client ports. */
final class RemoteGroup implements Group {
    private final Admin admin;
    private final Duration timeout;
    private int version;

    RemoteGroup(Admin admin, Duration timeout) {
        this.admin = admin;
        this.timeout = timeout;
    }

    @Override
    public GroupMembers list() {
        final RaftStatus status = admin.leaderStatus(timeout);
        version = status.members().membership().version();
        return GroupMembers.of(status);
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public GroupMembers apply(Change change) {
        membersAfter(admin.change(change, timeout));
        return listAfter("change", this::list);
    }

    @Override
    public GroupMembers handOver(OptionalInt to) {
        admin.handOver(to, timeout).ifPresent(failure -> {
            throw new UsageException(failure);
        });
        return listAfter("hand-over", this::list);
    }

    /** Lists the members after a step that has succeeded, which a failure of the listing must not hide. */
    static <T> T listAfter(String step, Supplier<T> list) {
        try {
            return list.get();
        } catch (AdminException e) {
            throw new AdminException("the " + step + " is complete, but the members cannot be listed: "
                + e.getMessage(), false);
        }
    }

    /** Returns the members after a change, or throws what gives the command its exit status. */
    static Membership membersAfter(ChangeOutcome outcome) {
        return switch (outcome) {
            case ChangeOutcome.Done done -> done.members();
            case ChangeOutcome.Refused refused -> throw new UsageException(refused.reason());
            case ChangeOutcome.NotLeader none -> throw new AdminException("nothing was changed: none leads", false);
            case ChangeOutcome.Unknown unknown -> throw new AdminException("the change is not confirmed, and may go on"
                + " or be complete; see 'group member list', and repeat it if it is still wanted", false);
        };
    }
}
