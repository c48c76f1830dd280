package io.balsa.kv.resp;

import static io.balsa.kv.resp.NodeWords.patterns;
import static io.balsa.kv.resp.RequestSpec.MANY;
import static io.balsa.kv.resp.RequestSpec.fixed;
import static io.balsa.kv.resp.RequestSpec.ofBytes;
import static io.balsa.kv.resp.RequestSpec.ofText;
import static io.balsa.kv.resp.RequestSpec.refused;
import static io.balsa.kv.resp.RequestSpec.Trait.LISTED;
import static io.balsa.kv.resp.RequestSpec.Trait.WHILE_SUBSCRIBED;
import static io.balsa.kv.resp.StoreWords.number;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.NodeRequest.Subscribe;
import io.balsa.kv.resp.NodeRequest.Unsubscribe;
import io.balsa.kv.resp.Request.Control;
import io.balsa.kv.resp.Request.Immediate;
import io.balsa.kv.resp.Request.OfConnection;
import io.balsa.kv.resp.Request.OfSnapshots;
import io.balsa.kv.resp.Request.OfTransaction.Step;
import io.balsa.kv.resp.Request.Plain;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.UsersChange;
import io.balsa.raft.Reading;

/**
 * Turns the words of a request into a {@link Request}. {@code BY_NAME} lists the requests that need a parser of their
 * own; all others go to {@link StoreWords} and the {@link CommandTable}. The class holds no state.
 */
public final class RequestParser {
    /**
     * The requests with a parser of their own, each called a row. A row's numbers bound the arguments behind the name;
     * {@code fixed} gives only the upper bound. An {@code ofBytes} parser gets the name as word 0, and an {@code
     * ofText} parser gets only the arguments. {@code COMMAND} lists the rows marked {@code LISTED}.
     */
    private static final Map<String, RequestSpec> BY_NAME = byName(
        // the store
        fixed("MULTI", 0, Step.MULTI, LISTED),
        fixed("EXEC", 0, Step.EXEC, LISTED),
        fixed("DISCARD", 0, Step.DISCARD, LISTED),
        fixed("UNWATCH", 0, Step.UNWATCH, LISTED),
        ofBytes("WATCH", 1, MANY, StoreWords::watch, LISTED),
        fixed("DBSIZE", 0, new Plain(new Call.Size())),
        ofBytes("KEYS", 1, 1, words -> new Request.Keys(words.get(1))),
        ofBytes("SCAN", 1, MANY, StoreWords::scan),
        ofBytes("EVAL", 2, MANY, StoreWords::operation, LISTED),
        ofBytes("EVAL_RO", 2, MANY, StoreWords::operation, LISTED),
        ofBytes("EVALSHA", 2, MANY, StoreWords::operation, LISTED),
        ofBytes("EVALSHA_RO", 2, MANY, StoreWords::operation, LISTED),
        ofBytes("SCRIPT", 1, MANY, StoreWords::operation, LISTED),
        ofBytes("BALSA.RANGE", 2, 3, words -> StoreWords.range(words, false)),
        ofBytes("BALSA.TYPEDRANGE", 2, 3, words -> StoreWords.range(words, true)),
        ofBytes("BALSA.PACKED", 1, MANY, StoreWords::unpacked),
        fixed("BALSA.OPEN", 0, new Plain(new Call.OpenSession())),
        ofBytes("BALSA.CLOSE", 1, 1, words -> new Plain(new Call.CloseSession(number("client", words.get(1))))),
        fixed("BALSA.READINDEX", 0, new Plain(new Call.ReadIndex())),
        // the connection
        ofBytes("PING", 0, 1, words -> new Immediate(words.size() == 1 ? new KvReply.Text("PONG")
            : new KvReply.Bulk(words.get(1))), LISTED),
        ofBytes("ECHO", 1, 1, words -> new Immediate(new KvReply.Bulk(words.get(1))), LISTED),
        fixed("QUIT", MANY, Control.QUIT, LISTED, WHILE_SUBSCRIBED),
        fixed("RESET", 0, new OfConnection.Reset(), LISTED, WHILE_SUBSCRIBED),
        ofText("SELECT", 1, 1, words -> new OfConnection.Select(words.number(0) == 0), LISTED),
        ofText("CLIENT", 1, MANY, NodeWords::client, LISTED),
        fixed("READONLY", 0, new OfConnection.SwitchReads(Reading.ANYWHERE), LISTED),
        fixed("READWRITE", 0, new OfConnection.SwitchReads(Reading.LEADER), LISTED),
        ofBytes("BALSA.READS", 0, 1, words -> words.size() == 1 ? new OfConnection.Reads()
            : new OfConnection.SwitchReads(ReadingWords.parse(words.get(1)))),
        fixed("BALSA.AGE", 0, Control.AGE),
        ofText("BALSA.DIRECT", 0, MANY,
            words -> words.size() == 1 && words.option(0).equals("level") ? Control.DIRECT_LEVEL : Control.DIRECT),
        fixed("BALSA.SHARED", 0, Control.SHARED),
        // access
        ofText("AUTH", 1, 2, AccessWords::auth, LISTED),
        ofText("HELLO", 0, MANY, words -> AccessWords.hello(words.words()), LISTED),
        ofText("ACL", 1, MANY, AccessWords::acl, LISTED),
        ofText("BALSA.KEY", 0, 2, AccessWords::key),
        ofText("BALSA.AS", 2, 2, words -> new AccessRequest.ActAs(new Caller(words.number(0), words.number(1)))),
        ofBytes("BALSA.USERS", 0, 1, words -> new Plain(words.size() == 1 ? new Call.UsersVersion()
            : new Call.ChangeUsers(UsersChange.of(words.get(1))))),
        // channels
        ofText("SUBSCRIBE", 1, MANY, words -> new Subscribe(false, words.words()), LISTED, WHILE_SUBSCRIBED),
        ofText("PSUBSCRIBE", 1, MANY, words -> new Subscribe(true, patterns(words)), LISTED, WHILE_SUBSCRIBED),
        ofText("UNSUBSCRIBE", 0, MANY, words -> new Unsubscribe(false, words.words()), LISTED, WHILE_SUBSCRIBED),
        ofText("PUNSUBSCRIBE", 0, MANY, words -> new Unsubscribe(true, words.words()), LISTED, WHILE_SUBSCRIBED),
        ofText("PUBSUB", 1, MANY, NodeWords::pubSub, LISTED),
        fixed("BALSA.PATTERNS", 0, new NodeRequest.PubSub(NodeRequest.PubSub.Question.PATTERNS, List.of())),
        // the node and its group
        ofText("INFO", 0, MANY, words -> new NodeRequest.Info(words.options()), LISTED),
        fixed("ROLE", 0, new NodeRequest.Role(), LISTED),
        ofText("COMMAND", 0, MANY, RequestParser::command, LISTED),
        ofText("CONFIG", 1, MANY, NodeWords::config, LISTED),
        ofText("LATENCY", 1, MANY, NodeWords::latency, LISTED),
        ofText("SENTINEL", 1, MANY, NodeWords::sentinel, LISTED),
        ofText("WAIT", 2, 2, NodeWords::waitForCopies, LISTED),
        ofText("WAITAOF", 3, 3, NodeWords::waitForDisks, LISTED),
        refused("CLUSTER", "This instance has cluster support disabled"),
        fixed("BALSA.CLUSTER", 0, Control.CLUSTER),
        fixed("BALSA.NODES", MANY, Control.NODES),
        fixed("BALSA.STATUS", MANY, Control.STATUS),
        ofBytes("BALSA.MEMBER", 0, MANY, GroupWords::member),
        ofBytes("BALSA.LEADER", 0, MANY, GroupWords::leader),
        // snapshots
        fixed("SAVE", 0, new OfSnapshots.Save(), LISTED),
        fixed("BGSAVE", 1, new OfSnapshots.SaveInBackground(), LISTED), // SCHEDULE is how it is done anyway
        refused("LASTSAVE", "the time of a snapshot is not recorded; BALSA.STATUS has its index"),
        ofBytes("BALSA.SNAPSHOT", 0, 1,
            words -> new OfSnapshots.Take(words.size() == 1 ? 0 : number("index", words.get(1)))),
        ofBytes("BALSA.FETCH", 2, 2,
            words -> new OfSnapshots.Fetch(number("index", words.get(1)), number("offset", words.get(2)))));
    private static final CommandCatalog CATALOG = new CommandCatalog(BY_NAME.values());

    private RequestParser() {
    }

    private static Map<String, RequestSpec> byName(RequestSpec... rows) {
        return Stream.of(rows).collect(Collectors.toMap(RequestSpec::name, spec -> spec));
    }

    /** Parses {@code raw}. A malformed, unknown or refused request becomes an {@link Immediate} with its error. */
    public static Request parse(RequestReader.RawRequest raw) {
        if (raw.refusal() != null) {
            return new Immediate(raw.refusal());
        }
        try {
            final String name = CommandTable.name(raw.words().getFirst());
            final RequestSpec spec = BY_NAME.get(name);
            final Request request = spec == null ? StoreWords.operation(name, raw.words()) : spec.parse(raw.words());
            return request != null ? request
                : new Immediate(KvReply.Failure.error(TextWords.unknownCommand(raw.words())));
        } catch (CommandException e) {
            return new Immediate(e.failure());
        } catch (IllegalArgumentException e) {
            return new Immediate(KvReply.Failure.error(e.getMessage()));
        }
    }

    /** Returns the names in {@code BY_NAME}. */
    static Set<String> rows() {
        return Set.copyOf(BY_NAME.keySet());
    }

    /** Tells whether {@code name}, in upper case, has a parser of its own in {@code BY_NAME}. */
    public static boolean hasRow(String name) {
        return BY_NAME.containsKey(name);
    }

    /**
     * Tells whether a subscriber may send the request {@code name}, in upper case, in RESP2 and get its usual reply.
     * That holds for the rows marked {@code WHILE_SUBSCRIBED}, which exclude PING.
     */
    public static boolean isForSubscribers(String name) {
        final RequestSpec spec = BY_NAME.get(name);
        return spec != null && spec.traits().contains(WHILE_SUBSCRIBED);
    }

    /** Answers Redis' {@code COMMAND} request, which describes the known commands. */
    private static Request command(TextWords words) {
        return new Immediate(CATALOG.answer(words));
    }
}
