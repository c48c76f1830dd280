package io.balsa.kv.server.access;

import java.util.Optional;

import io.balsa.admin.Hindrance;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.pipeline.Router;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.User;
import io.balsa.raft.Leadership;
import io.balsa.raft.spi.Levels;

/**
 * Keeps a node from becoming ready while it refuses clients that the other nodes may still serve. Below level 10 those
 * can run a release that admits other hosts without a password, so a rollout would cut these clients off node by node.
 *
 * <p>Once released, the brake stays released: a later change of users must not make all nodes unready at once. For any
 * thread.
 */
public final class RolloutBrake {
    private static final String UNCONFIRMED = "does not know the users yet";

    private final Replica replica;
    private final KvStateMachine machine;
    private final Router router;
    private volatile boolean isReleased;

    /** Takes in {@code refusesHosts} whether other hosts reach the node's port, and need a password there. */
    public RolloutBrake(boolean refusesHosts, Replica replica, KvStateMachine machine, Router router) {
        this.replica = replica;
        this.machine = machine;
        this.router = router;
        this.isReleased = !refusesHosts;
    }

    /** Returns why the node is not ready, or empty. Anybody may read the text, so it names no user. */
    public Optional<String> unreadiness() {
        return reason(false);
    }

    /** Returns the reason with the user's name, for the status. Without a leader the level may yet be higher. */
    public Optional<Hindrance> hindrance() {
        final Leadership known = replica.leadership();
        return reason(true).filter(why -> known.hasLeader()).map(why -> new Hindrance(known.nodeId(), why));
    }

    /** Releases the brake if its reason is gone. */
    public void review() {
        final Optional<String> unused = reason(false);
    }

    private Optional<String> reason(boolean namesUser) {
        if (!isReleased && replica.leadership().level() < Levels.KEYED_LINKS) {
            if (!router.usersAreConfirmed()) {
                return Optional.of(UNCONFIRMED);
            }
            final Optional<User> open = machine.users().firstWithoutPassword();
            if (open.isPresent()) {
                return Optional.of("refuses other hosts as " + (namesUser ? "user '" + open.get().name() + "', which"
                    : "a user that") + " has no password: give it one or switch it off ('balsa user set'), or start "
                    + "the nodes with BALSA_NODE_INSECURE=true");
            }
        }
        isReleased = true;
        return Optional.empty();
    }
}
