package io.balsa.kv.server.connection;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Optional;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.AccessRequest;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.resp.ReadingWords;
import io.balsa.kv.resp.Request;
import io.balsa.kv.resp.Request.OfConnection.Replies;
import io.balsa.kv.server.net.Response;
import io.balsa.kv.server.route.ConnectionReads;
import io.balsa.raft.Reading;

/**
 * Keeps the settings that a client has made on its connection, and answers the requests about them. After a SELECT of a
 * database other than 0, all requests on keys are refused too: a pipelining client has sent them before it learns that
 * the SELECT failed.
 */
final class Conversation {
    /** A longer name is cut: it stays on the heap as long as the connection, outside every budget. */
    private static final int MAX_NAME_BYTES = 4 << 10;
    private static final KvReply ELSEWHERE = KvReply.Failure.error("there is one database, 0, and this connection has "
        + "selected another one; not executed. SELECT 0 first");

    private final long id;
    private final ConnectionReads reads = new ConnectionReads();
    private final ClientProfile profile = new ClientProfile();
    /** Whether the client has selected a database other than 0. */
    private boolean elsewhere;
    /** Whether {@code CLIENT REPLY OFF} is in force. */
    private boolean silent;
    private boolean skipsNextReply;
    private boolean skipsThisReply;

    /** Creates the default settings of a connection whose {@code id} is unique within the node. */
    Conversation(long id) {
        this.id = id;
    }

    long id() {
        return id;
    }

    ConnectionReads reads() {
        return reads;
    }

    ClientProfile profile() {
        return profile;
    }

    /** Sets the client's name, cut to {@code MAX_NAME_BYTES}. */
    void rename(byte[] newName) {
        profile.name = new String(newName, 0, Math.min(newName.length, MAX_NAME_BYTES), US_ASCII);
    }

    /**
     * Processes the next request. Returns its answer, or empty if the caller has to execute the request. Every request
     * must pass here once, since each call advances {@code CLIENT REPLY SKIP}.
     */
    Optional<KvReply> take(Request request) {
        skipsThisReply = skipsNextReply;
        skipsNextReply = false;
        return Optional.ofNullable(switch (request) {
            case Request.OfConnection about -> applyAndAnswer(about);
            case Request.Plain plain -> elsewhere ? ELSEWHERE : null;
            case Request.InSession inSession -> elsewhere ? ELSEWHERE : null;
            case Request.Keys keys -> elsewhere ? ELSEWHERE : null;
            case Request.Scan scan -> elsewhere ? ELSEWHERE : null;
            case Request.OfTransaction ofTransaction -> null;
            case Request.Immediate immediate -> null;
            case Request.OfSnapshots ofSnapshots -> null;
            case Request.OfGroup ofGroup -> null;
            case AccessRequest access -> null;
            case NodeRequest ofNode -> null;
            case Request.Control control -> null;
        });
    }

    /** Tells whether the reply to the latest request is to be sent, which {@code CLIENT REPLY} may have turned off. */
    boolean isAnswered() {
        return !silent && !skipsThisReply;
    }

    /**
     * Reads or changes a setting, and returns the reply. A SELECT that fails still sets {@code elsewhere}.
     * {@code CLIENT REPLY SKIP} suppresses its own reply and the next one, and changes nothing while replies are off.
     */
    private KvReply applyAndAnswer(Request.OfConnection about) {
        return switch (about) {
            case Request.OfConnection.Id asked -> new KvReply.Int(id);
            case Request.OfConnection.Name asked ->
                profile.name.isEmpty() ? KvReply.Bulk.ABSENT : Response.text(profile.name);
            case Request.OfConnection.Library library -> {
                profile.note(library);
                yield KvReply.Ok.OK;
            }
            case Request.OfConnection.Rename rename -> {
                rename(rename.name());
                yield KvReply.Ok.OK;
            }
            case Request.OfConnection.Select select -> {
                elsewhere = !select.exists();
                yield select.exists() ? KvReply.Ok.OK : KvReply.Failure.error("DB index is out of range");
            }
            case Request.OfConnection.Reads asked -> new KvReply.Bulk(ReadingWords.argument(reads.chosen()));
            case Request.OfConnection.SwitchReads to -> {
                reads.choose(to.reading());
                yield KvReply.Ok.OK;
            }
            case Replies replies -> {
                skipsThisReply = replies == Replies.SKIP;
                skipsNextReply = skipsThisReply && !silent;
                silent = replies == Replies.OFF || (silent && skipsThisReply);
                yield KvReply.Ok.OK;
            }
            case Request.OfConnection.Reset reset -> reset();
        };
    }

    /**
     * Resets the name, protocol, read consistency, database and reply mode to their defaults. The library's name and
     * version stay, and the login, subscriptions and transaction are left to the caller.
     */
    private KvReply reset() {
        profile.name = "";
        profile.protocol = 2;
        reads.choose(Reading.LEADER);
        elsewhere = false;
        silent = false;
        skipsThisReply = false;
        return new KvReply.Text("RESET");
    }
}
