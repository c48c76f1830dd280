package io.balsa.kv.server.access;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.AccessRequest;
import io.balsa.kv.resp.Call;
import io.balsa.kv.server.net.Response;
import io.balsa.kv.server.route.LevelGate;
import io.balsa.kv.server.route.LocalRoute;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.User;
import io.balsa.kv.store.Users;
import io.balsa.kv.store.UsersChange;
import io.balsa.raft.shared.GuardedLogger;

/** Answers one connection's {@code ACL} requests that show and change users. For threads that may wait. */
public final class AclCommands {
    private static final System.Logger LOG = GuardedLogger.of("io.balsa.kv.server.AclCommands");
    private static final long NONE = -1;
    private static final KvReply UNSETTLED = new KvReply.Failure(KvReply.Code.UNAVAILABLE,
        "an earlier change of users may yet be made, and could not be cancelled; not executed. Try again");
    private static final KvReply LAPSED = new KvReply.Failure(KvReply.Code.UNAVAILABLE,
        "this login with the cluster key has no TLS, and the level has risen; not executed. Connect again");

    private final LevelGate levels;
    private final KvStateMachine machine;
    private final Logins node;
    private final long requestTimeoutNs;
    private final Permissions permissions;
    /** Tells whether the client has proved the key in the clear, and the level has risen. */
    private final BooleanSupplier hasLapsed;
    /** The version of the users for which this connection's last unknown change was made, or {@code NONE}. */
    private long unknownVersion = NONE;

    public AclCommands(LevelGate levels, KvStateMachine machine, Logins node, long requestTimeoutNs,
                       Permissions permissions, BooleanSupplier hasLapsed) {
        this.levels = levels;
        this.machine = machine;
        this.node = node;
        this.requestTimeoutNs = requestTimeoutNs;
        this.permissions = permissions;
        this.hasLapsed = hasLapsed;
    }

    public Response answer(AccessRequest.OfUsers request) throws TimeoutException {
        final long deadlineNs = System.nanoTime() + requestTimeoutNs;
        while (System.nanoTime() - deadlineNs < 0 && node.users().catchUp(deadlineNs)) {
            if (hasLapsed.getAsBoolean()) { // a node that lags has only just heard of it from the leader
                return Response.of(LAPSED);
            }
            final Users users = machine.users();
            final KvReply.Failure refusal = permissions.refusal(users, request);
            if (refusal != null) {
                return Response.of(refusal);
            }
            try {
                final Optional<Response> response = users.version() == unknownVersion ? cancelUnknown(deadlineNs)
                    : attempt(request, users, deadlineNs);
                if (response.isPresent()) {
                    return response.get();
                }
            } catch (IllegalArgumentException e) {
                return Response.of(KvReply.Failure.error(e.getMessage()));
            }
        }
        return Response.of(LocalRoute.UNCONFIRMED);
    }

    /**
     * Outdates the unknown change by an empty one, and returns nothing or a refusal. The unknown change could otherwise
     * follow a request that commits nothing, such as the deletion of the user that it creates.
     */
    private Optional<Response> cancelUnknown(long deadlineNs) {
        return node.users().change(new UsersChange(unknownVersion, List.of(), List.of()), deadlineNs)
            .filter(KvReply.Failure.class::isInstance).map(failure -> Response.of(UNSETTLED));
    }

    /** Returns nothing where the request is to be tried again. */
    private Optional<Response> attempt(AccessRequest.OfUsers request, Users users, long deadlineNs)
        throws TimeoutException {
        return switch (request) {
            case AccessRequest.ListUsers list -> Optional.of(Response.of(Response.texts(
                users.all().stream().map(list.withRules() ? AclRules::line : User::name).toList())));
            case AccessRequest.GetUser get -> Optional.of(
                users.named(get.name()).map(AclCommands::described).orElse(Response.of(KvReply.Bulk.ABSENT)));
            case AccessRequest.SetUser set -> {
                require(users.named(set.name()).isPresent() || users.all().size() < Users.MAX_USERS,
                    "there are " + Users.MAX_USERS + " users, which is the limit; delete some first");
                final User user = AclRules.apply(users.named(set.name()).orElse(users.blank(set.name())), set.rules(),
                    node.passwords(), deadlineNs);
                yield commit(users, new UsersChange(users.version(), List.of(user), List.of()), KvReply.Ok.OK,
                    deadlineNs);
            }
            case AccessRequest.DeleteUsers delete -> {
                require(!delete.names().contains(User.DEFAULT_NAME), "The 'default' user cannot be removed");
                final List<String> names =
                    delete.names().stream().distinct().filter(name -> users.named(name).isPresent()).toList();
                yield commit(users, new UsersChange(users.version(), List.of(), names), new KvReply.Int(names.size()),
                    deadlineNs);
            }
        };
    }

    private Optional<Response> commit(Users users, UsersChange change, KvReply success, long deadlineNs) {
        if (users.reflects(change)) {
            return Optional.of(Response.of(success));
        }
        final KvReply refusal = levels.await("a change of users", new Call.ChangeUsers(change).level(), deadlineNs);
        if (refusal != null) {
            return Optional.of(Response.of(refusal));
        }
        require(node.protection().key().filter(key -> !key.acceptsUnsealed()).isPresent(), "users need a cluster key, "
            + "or any host could act as a node; make one with 'balsa keygen' and start every node with "
            + "--cluster-key-file, without the entry 'none'");
        // The hash of a password may have used up the time, and a change without any would end as UNKNOWN.
        final Optional<KvReply> reply =
            node.users().change(change, Math.max(deadlineNs, System.nanoTime() + requestTimeoutNs / 8));
        if (reply.orElse(null) instanceof KvReply.Failure failure && failure.code() == KvReply.Code.UNKNOWN) {
            unknownVersion = change.version();
        }
        if (!reply.equals(Optional.of(KvReply.Ok.OK))) {
            return reply.map(Response::of);
        }
        final Caller caller = permissions.caller();
        LOG.log(System.Logger.Level.INFO, (change.set().isEmpty() ? "users " + change.deleted() + " were deleted"
            : "user " + change.set().getFirst().name() + " was set") + " by "
            + (caller.holdsKey() ? "a holder of the cluster key" : "user " + users.of(caller).name()) + " from "
            + permissions.origin().network());
        return Optional.of(Response.of(success));
    }

    private static Response described(User user) {
        return Response.of(Response.map(
            "flags", Response.texts(AclRules.flags(user)),
            "passwords", Response.texts(AclRules.tags(user)),
            "commands", AclRules.commands(user),
            "keys", user.allKeys() ? "~*" : "",
            "channels", user.allKeys() ? "&*" : "",
            "selectors", Response.texts(List.of())));
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
