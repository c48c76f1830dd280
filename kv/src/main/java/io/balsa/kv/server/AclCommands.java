package io.balsa.kv.server;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.AccessRequest;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.User;
import io.balsa.kv.store.Users;
import io.balsa.kv.store.UsersChange;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.GuardedLogger;

/** Answers the {@code ACL} requests that show and change users. For threads that may wait. */
final class AclCommands {
    private static final System.Logger LOG = GuardedLogger.of(AclCommands.class);
    private static final int LEVEL_OF_USERS = 2;

    private final RespServer.Shared shared;
    private final NodeAccess node;
    private final Permissions permissions;

    AclCommands(RespServer.Shared shared, Permissions permissions) {
        this.shared = shared;
        this.node = shared.access();
        this.permissions = permissions;
    }

    Response answer(AccessRequest.OfUsers request) throws TimeoutException {
        final long deadlineNs = System.nanoTime() + shared.requestDeadlineNs();
        while (System.nanoTime() - deadlineNs < 0 && node.users().catchUp(deadlineNs)) {
            final Users users = shared.machine().users();
            final KvReply.Failure refusal = permissions.refusal(users, request);
            if (refusal != null) {
                return Response.of(refusal);
            }
            try {
                final Optional<Response> response = attempt(request, users, deadlineNs);
                if (response.isPresent()) {
                    return response.get();
                }
            } catch (IllegalArgumentException e) {
                return Response.of(KvReply.Failure.error(e.getMessage()));
            }
        }
        return Response.of(ReplicatedUsers.UNCONFIRMED);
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
                require(users.named(set.name()).isPresent() || users.all().size() < Users.MOST,
                    "there are " + Users.MOST + " users, which is the limit; delete some first");
                final User user = AclRules.apply(users.named(set.name()).orElse(users.blank(set.name())), set.rules(),
                    node.passwords(), deadlineNs);
                yield commit(users, new UsersChange(users.version(), List.of(user), List.of()), KvReply.Ok.OK);
            }
            case AccessRequest.DeleteUsers delete -> {
                require(!delete.names().contains(User.DEFAULT_NAME), "The 'default' user cannot be removed");
                final List<String> names =
                    delete.names().stream().distinct().filter(name -> users.named(name).isPresent()).toList();
                yield commit(users, new UsersChange(users.version(), List.of(), names), new KvReply.Int(names.size()));
            }
        };
    }

    private Optional<Response> commit(Users users, UsersChange change, KvReply success) {
        if (users.reflects(change)) {
            return Optional.of(Response.of(success));
        }
        final RaftStatus status = shared.replica().status();
        require(status.members().membership().level() >= LEVEL_OF_USERS, "the group is at level 1, whose programs "
            + "know no users; when all nodes run this program, run 'balsa member upgrade'");
        require(node.protection().key().filter(key -> !key.acceptsUnsealed()).isPresent(), "users need a cluster key, "
            + "or any host could act as a node; make one with 'balsa keygen' and start every node with "
            + "--cluster-key-file, without the entry 'none'");
        if (users.isInitial() && status.members().index() > status.commitIndex()) {
            return Optional.empty(); // the entry that raises the level may still be lost
        }
        final Optional<KvReply> reply = node.users().change(change, System.nanoTime() + shared.requestDeadlineNs());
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
