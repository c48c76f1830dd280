package io.balsa.kv.server.access;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.List;
import java.util.function.BooleanSupplier;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.AccessRequest;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.resp.NodeRequest.Clients.Action;
import io.balsa.kv.resp.Request;
import io.balsa.kv.server.Protection;
import io.balsa.kv.server.net.Origin;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Right;
import io.balsa.kv.store.User;
import io.balsa.kv.store.Users;

/**
 * Keeps the identity of one connection's client, and decides which of its requests are allowed.
 *
 * <p>For reads and writes this only refuses early. They are checked again where they are executed, against the users at
 * that point of the log, so a node that lags or has just started lets nothing forbidden through. The rule
 * that another host needs a credential is checked only here, since the leader sees the forwarding node.
 */
public final class Permissions {
    private static final String NEEDS_PASSWORD = "a client on another host needs a password, and this user has none; "
        + "log in as a user that has one, or set one with 'balsa user set' and the cluster key";
    /** Refuses a login. Clients take only WRONGPASS for a final answer to AUTH. */
    public static final KvReply.Failure NO_LOGIN = new KvReply.Failure(KvReply.Code.WRONGPASS, NEEDS_PASSWORD);
    private static final KvReply.Failure NO_PASSWORD = new KvReply.Failure(KvReply.Code.NOAUTH, NEEDS_PASSWORD);
    private static final KvReply.Failure NOT_LOCAL = new KvReply.Failure(KvReply.Code.NOPERM, "administration from "
        + "another host needs an admin's password or the cluster key; give one, or run it on the host of this node");
    private static final KvReply.Failure NODES_ONLY = new KvReply.Failure(KvReply.Code.NOPERM,
        "this request is for nodes of the cluster");

    private final Origin origin;
    /** Whether the client may act only as a user with a password, unless it proves the key. */
    private final boolean needsPassword;
    private final BooleanSupplier usersAreConfirmed;
    private volatile Caller caller = Caller.ANONYMOUS;
    /** Whether the client has proved that it holds the cluster key. It stays true while it acts for other callers. */
    private volatile boolean provedKey;
    private boolean direct;
    /** The words of the request taken last, which name it in a refusal. */
    private List<byte[]> words = List.of();

    public Permissions(Origin origin, Protection protection, BooleanSupplier usersAreConfirmed) {
        this.origin = origin;
        this.needsPassword = !origin.isLocal() && protection.requiresPasswords();
        this.usersAreConfirmed = usersAreConfirmed;
    }

    public Origin origin() {
        return origin;
    }

    public Caller caller() {
        return caller;
    }

    /**
     * Sets the caller, and sets {@code provedKey} to whether that caller holds the cluster key. So any other login ends
     * the right to act for others.
     */
    public void logIn(Caller authenticated) {
        caller = authenticated;
        provedKey = authenticated.holdsKey();
    }

    /**
     * Sets the {@code client} on whose behalf another node forwards the next requests. It checks nothing, and leaves
     * {@code provedKey} unchanged.
     */
    public void actAs(Caller client) {
        caller = client;
    }

    /**
     * Records that this connection's requests are no longer forwarded to the leader. From now on the client may read
     * the users' version and the cluster id without authenticating.
     */
    public void noteDirectMode() {
        direct = true;
    }

    /** Tells whether {@link #noteDirectMode} was called. */
    public boolean isDirect() {
        return direct;
    }

    /**
     * Tells whether the client still has to authenticate: it has not proved the cluster key, and {@code users} does not
     * know the caller or the client {@link #lacksCredential}. For any thread.
     */
    public boolean isStranger(Users users) {
        return (!provedKey && !users.knows(caller)) || lacksCredential(users);
    }

    /** Tells whether the client is kept out because it is on another host and its user has no password. */
    public boolean lacksCredential(Users users) {
        return !provedKey && isClosedTo(users, caller);
    }

    /** Tells whether this client may not log in as {@code wanted}, because that user has no password. */
    public boolean isClosedTo(Users users, Caller wanted) {
        if (!needsPassword || wanted.holdsKey()) {
            return false;
        }
        final User user = users.of(wanted);
        return user != null && user.nopass();
    }

    /** Tells whether the client is on this host. A holder of the cluster key, such as a forwarding node, never is. */
    public boolean isLocal() {
        return origin.isLocal() && !provedKey;
    }

    /**
     * Returns {@code request} if it is allowed, or else an immediate reply that refuses it. It keeps {@code itsWords}
     * until {@code answered}, to name the request in refusals.
     */
    public Request admit(Users users, Request request, List<byte[]> itsWords) {
        words = itsWords;
        final KvReply.Failure refusal = refusal(users, request);
        return refusal == null ? request : new Request.Immediate(refusal);
    }

    /** Drops the words of the latest request, which may be large or hold a password. */
    public void answered() {
        words = List.of();
    }

    /**
     * Returns why {@code request} is refused, or null. It must be the request last given to {@code admit}, whose words
     * name it. A client that {@link #lacksCredential} may do only what an unknown caller may.
     */
    public KvReply.Failure refusal(Users users, Request request) {
        if (!lacksCredential(users)) {
            return refusalBy(users, request);
        }
        final KvReply.Failure refusal = refusalBy(Users.NOBODY, request);
        return Users.NOAUTH.equals(refusal) ? missingCredential() : refusal;
    }

    /**
     * Returns the error for a client that {@link #lacksCredential}. Its advice waits for confirmed users, since a node
     * that has just started sees the initial ones even in a store with passwords.
     */
    public KvReply.Failure missingCredential() {
        return usersAreConfirmed.getAsBoolean() ? NO_PASSWORD : Users.NOAUTH;
    }

    /**
     * Returns why {@code users} refuse the caller's request, or null.
     *
     * <p>Logins, RESET, QUIT, DIRECT, SHARED and error replies pass even without authentication. Access to keys
     * or channels needs the matching right, and {@code BALSA.AS} needs the cluster key. Managing the users, the group,
     * snapshots or other clients needs an admin, except that snapshots and CLIENT LIST are exempt until the users are
     * first changed. The rest, including the list of members and Sentinel's events, needs only authentication.
     */
    private KvReply.Failure refusalBy(Users users, Request request) {
        return switch (request) {
            case Request.Plain plain -> refusal(users, plain.call());
            case Request.InSession inSession -> provedKey ? null : users.refusal(caller, inSession.command());
            case Request.OfTransaction.Watch watch -> unless(users, Right.READ);
            case Request.OfTransaction.Step step -> unlessKnown(users);
            case Request.Keys keys -> unless(users, Right.READ);
            case Request.Scan scan -> unless(users, Right.READ);
            case Request.Immediate answer -> answer.reply() instanceof KvReply.Failure ? null : unlessKnown(users);
            case Request.Control control -> switch (control) {
                case QUIT, DIRECT, DIRECT_LEVEL, SHARED -> null;
                // it goes with the hint at the leader, which a direct connection gets before its login
                case CLUSTER -> direct ? null : unlessKnown(users);
                case STATUS, NODES, AGE -> unlessKnown(users);
            };
            case Request.OfConnection about -> about instanceof Request.OfConnection.Reset ? null : unlessKnown(users);
            // Without users a snapshot holds only what every client can read.
            case Request.OfSnapshots asked -> users.isInitial() ? unlessKnown(users) : unlessAdmin(users);
            case Request.OfGroup asked ->
                asked instanceof Request.OfGroup.Members ? unlessKnown(users) : unlessAdmin(users);
            case NodeRequest.Subscribe asked when !asked.isForEvents() -> unless(users, Right.READ);
            case NodeRequest.PubSub asked -> unless(users, Right.READ);
            case NodeRequest.Clients asked when !users.isInitial() || asked.action() != Action.LIST ->
                unlessAdmin(users);
            case NodeRequest asked -> unlessKnown(users);
            case AccessRequest.OfUsers asked -> unlessAdmin(users);
            case AccessRequest.WhoAmI asked -> unlessKnown(users);
            case AccessRequest.NewPassword asked -> unlessKnown(users);
            case AccessRequest.ActAs asked -> provedKey ? null : NODES_ONLY;
            case AccessRequest.Auth login -> null;
            case AccessRequest.Hello login -> null;
            case AccessRequest.Challenge login -> null;
            case AccessRequest.Proof login -> null;
        };
    }

    /**
     * Returns why the caller may not make this call to the store, or null. Only a holder of the cluster key may change
     * the users this way. On a direct connection anyone may read their version. Opening or closing a session needs
     * either the right to read or the right to write.
     */
    private KvReply.Failure refusal(Users users, Call call) {
        return switch (call) {
            case Call.Update update -> {
                final Right lacking = users.lacking(caller, update.command());
                yield lacking == null ? null : unless(users, lacking);
            }
            // a stranger must not make this node open connections to the leader
            case Call.UsersVersion version -> direct ? null : unlessKnown(users);
            case Call.Look look -> look.isAllowed(users, caller) ? null : unless(users, Right.READ);
            case Call.OpenSession open -> users.allowsSessions(caller) ? null : unless(users, Right.WRITE);
            case Call.CloseSession close -> users.allowsSessions(caller) ? null : unless(users, Right.WRITE);
            case Call.ChangeUsers change -> caller.holdsKey() ? null : NODES_ONLY;
        };
    }

    /**
     * Returns a refusal if the caller lacks {@code right}, or else null. A connection that has proved the cluster key
     * always passes: a forwarding node may know newer users than this node, so the check at execution decides. The
     * refusal is NOAUTH for a caller without a valid user, and otherwise NOPERM.
     */
    private KvReply.Failure unless(Users users, Right right) {
        return provedKey || users.allows(caller, right) ? null : users.refusal(caller, right, command());
    }

    /** Returns NOAUTH if the caller is not authenticated, or else null. */
    private KvReply.Failure unlessKnown(Users users) {
        return users.knows(caller) ? null : Users.NOAUTH;
    }

    /** Returns null for an admin who is local, has a password or holds the cluster key; otherwise a refusal. */
    private KvReply.Failure unlessAdmin(Users users) {
        if (!users.allows(caller, Right.ADMIN)) {
            return users.refusal(caller, Right.ADMIN, command());
        }
        return caller.holdsKey() || isLocal() || !users.of(caller).nopass() ? null : NOT_LOCAL;
    }

    /** Returns the name of the latest request for a refusal. For ACL it adds a bar and the subcommand. */
    private String command() {
        final String name = new String(words.getFirst(), US_ASCII);
        return name.equalsIgnoreCase("ACL") ? name + "|" + new String(words.get(1), US_ASCII) : name;
    }
}
