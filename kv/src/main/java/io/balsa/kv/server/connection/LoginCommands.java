package io.balsa.kv.server.connection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HexFormat;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeoutException;

import io.balsa.aeron.ClusterKey;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.AccessRequest;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.KeyProof;
import io.balsa.kv.server.access.AclCommands;
import io.balsa.kv.server.access.Logins;
import io.balsa.kv.server.access.Permissions;
import io.balsa.kv.server.net.ClientSocket;
import io.balsa.kv.server.net.Response;
import io.balsa.kv.server.route.LocalRoute;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.User;
import io.balsa.kv.store.Users;

/**
 * Answers the requests of one connection about authentication and users. Its methods may block, so a socket loop must
 * not call them.
 */
final class LoginCommands {
    private static final int CHALLENGE_DIGITS = 64;
    private static final KvReply WRONG_PASSWORD = new KvReply.Failure(KvReply.Code.WRONGPASS, Connector.WRONG_PASSWORD);
    private static final KvReply WRONG_KEY =
        new KvReply.Failure(KvReply.Code.WRONGPASS, "the cluster key is not that of this node");

    private final Shared shared;
    private final Logins node;
    private final Permissions permissions;
    private final Conversation conversation;
    private final ClientSocket socket;
    private final AclCommands acl;
    /** The challenge that was sent to the client and awaits its proof, or null. */
    private byte[] challenge;
    private volatile boolean provedInTheClear;

    LoginCommands(Shared shared, Permissions permissions, Conversation conversation, ClientSocket socket) {
        this.shared = shared;
        this.node = shared.access();
        this.permissions = permissions;
        this.conversation = conversation;
        this.socket = socket;
        this.acl = new AclCommands(shared.router().levels(), shared.machine(), node, shared.requestTimeoutNs(),
            permissions, this::hasLapsed);
    }

    /**
     * Tells whether the client has proved the key without TLS. Its requests must not be forwarded: this node may have
     * missed the rise of the level, and the leader would trust them. Does not block.
     */
    boolean provedInTheClear() {
        return provedInTheClear;
    }

    /** Tells whether the client has proved the key without TLS, and the level has risen since. Does not block. */
    boolean hasLapsed() {
        return provedInTheClear && node.keyedPort().requiresTls();
    }

    /**
     * Executes {@code request} and returns its answer; requests about users go to {@code AclCommands}. The answer is
     * OVERLOADED if a password could not be checked in time. Throws for {@code ActAs}, which the batch handles itself.
     */
    Response answer(AccessRequest request) {
        try {
            return switch (request) {
                case AccessRequest.Auth auth -> Response.of(authenticate(auth));
                case AccessRequest.Hello hello -> Response.of(hello(hello));
                case AccessRequest.Challenge asked -> Response.of(challenge());
                case AccessRequest.Proof proof -> Response.of(verify(proof));
                case AccessRequest.WhoAmI asked -> {
                    final User user = shared.machine().users().of(permissions.caller());
                    yield Response.of(user == null ? Users.NOAUTH : Response.text(user.name()));
                }
                case AccessRequest.NewPassword asked ->
                    Response.of(Response.text(randomDigits(Math.ceilDiv(asked.bits(), 4))));
                case AccessRequest.OfUsers asked -> acl.answer(asked);
                case AccessRequest.ActAs asked -> throw new IllegalStateException(asked + " is answered at once");
            };
        } catch (TimeoutException e) {
            return Response.of(new KvReply.Failure(KvReply.Code.OVERLOADED,
                "too many passwords wait to be checked; not executed, try again later"));
        }
    }

    /**
     * Checks the password and, if it is right, logs the connection in and returns OK. It first tries to refresh the
     * users from the leader, and returns {@code UNCONFIRMED} if they are still unconfirmed or are known to be outdated.
     * Without a user name it checks the default user, and returns an error if that user needs no password. Another
     * host is refused as any user without one. A failure keeps the previous login, as in Redis.
     */
    private KvReply authenticate(AccessRequest.Auth auth) throws TimeoutException {
        if (!node.users().refresh()) {
            return LocalRoute.UNCONFIRMED;
        }
        final Users users = shared.machine().users();
        if (auth.user().isEmpty() && users.knows(Caller.ANONYMOUS)) {
            return permissions.isClosedTo(users, Caller.ANONYMOUS) ? Permissions.NO_LOGIN
                : KvReply.Failure.error("AUTH <password> called without any password configured for the default "
                    + "user. Are you sure your configuration is correct?");
        }
        final Optional<Caller> caller = node.passwords().check(users, auth.user().orElse(User.DEFAULT_NAME),
            auth.password(), permissions.origin(), System.nanoTime() + shared.requestTimeoutNs());
        if (caller.isPresent() && permissions.isClosedTo(users, caller.get())) {
            return Permissions.NO_LOGIN;
        }
        caller.ifPresent(permissions::logIn);
        return caller.isPresent() ? KvReply.Ok.OK : WRONG_PASSWORD;
    }

    /**
     * Answers HELLO: authenticates if asked to, sets the client's name and RESP version if given, and returns a map
     * that describes the server. If authentication fails, or is required and missing, it returns an error and sets
     * neither.
     */
    private KvReply hello(AccessRequest.Hello hello) throws TimeoutException {
        if (hello.auth().isPresent() && authenticate(hello.auth().get()) instanceof KvReply.Failure failure) {
            return failure;
        }
        final Users users = shared.machine().users();
        if (permissions.lacksCredential(users)) {
            return permissions.missingCredential();
        }
        if (permissions.isStranger(users)) {
            return new KvReply.Failure(KvReply.Code.NOAUTH, "HELLO must be called with the client already "
                + "authenticated, otherwise the HELLO <proto> AUTH <user> <pass> option can be used to authenticate "
                + "the client and select the RESP protocol version at the same time");
        }
        hello.rename().ifPresent(rename -> conversation.rename(rename.name()));
        hello.protocol().ifPresent(version -> conversation.profile().protocol = version);
        return Response.map("server", "balsa", "version", NodeInfo.REDIS_VERSION,
            "proto", new KvReply.Int(conversation.profile().protocol), "id", new KvReply.Int(conversation.id()),
            "mode", "standalone", "role", "master", "modules", KvReply.Many.array());
    }

    /** Returns a new random challenge, which replaces the previous one, or an error if this node has no cluster key. */
    private KvReply challenge() {
        if (node.protection().key().isEmpty()) {
            return KvReply.Failure.error("this node has no cluster key");
        }
        challenge = randomDigits(CHALLENGE_DIGITS).getBytes(ISO_8859_1);
        return new KvReply.Bulk(challenge);
    }

    /**
     * Logs the connection in as {@code Caller.KEY_HOLDER}, if the proof is valid for the cluster key, the pending
     * challenge and this connection's TLS server key. It then returns the node's own proof if the client has sent a
     * challenge, or else OK. A wrong proof gets WRONGPASS, and so does a plain one once TLS is required. Either way the
     * challenge is used up. The cluster key cannot be guessed, so a failure needs no pause.
     */
    private KvReply verify(AccessRequest.Proof request) {
        final byte[] asked = challenge;
        challenge = null;
        if (asked == null) {
            return WRONG_KEY;
        }
        final ClusterKey key = node.protection().key().orElseThrow();
        final byte[] serverKey = socket.serverKey();
        final OptionalInt matched = KeyProof.match(request.proof().getBytes(ISO_8859_1), key, asked, serverKey);
        if (matched.isEmpty()) {
            return WRONG_KEY;
        }
        if (!socket.isEncrypted() && node.keyedPort().requiresTls()) {
            return new KvReply.Failure(KvReply.Code.WRONGPASS, Connector.KEY_NEEDS_TLS);
        }
        provedInTheClear = !socket.isEncrypted();
        permissions.logIn(Caller.KEY_HOLDER);
        return request.challenge().isEmpty() ? KvReply.Ok.OK : new KvReply.Bulk(
            KeyProof.inReturn(key, matched.getAsInt(), request.challenge().get().getBytes(ISO_8859_1), serverKey));
    }

    /** Returns {@code count} random hexadecimal digits. */
    private String randomDigits(int count) {
        final byte[] bytes = new byte[Math.ceilDiv(count, 2)];
        node.random().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes).substring(0, count);
    }
}
