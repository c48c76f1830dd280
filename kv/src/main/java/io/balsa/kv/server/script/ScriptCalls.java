package io.balsa.kv.server.script;

import java.util.List;
import java.util.Set;

import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.resp.Request;
import io.balsa.kv.resp.RequestParser;
import io.balsa.kv.resp.RequestReader;
import io.balsa.kv.script.ScriptHost;
import io.balsa.kv.script.Scripts;
import io.balsa.kv.store.Needs;

/** Runs scripts, and answers those of their calls that concern the member and no key. For any thread. */
public final class ScriptCalls {
    private static final Set<String> ALLOWED = Set.of("PING", "ECHO", "SELECT", "INFO", "PUBSUB");
    private static final KvReply NOT_ALLOWED = KvReply.Failure.error("This Redis command is not allowed from script");

    /** Answers a script's INFO or PUBSUB. */
    @FunctionalInterface
    public interface Node {
        /** Waits for other members at most until {@code deadlineNs}, a value of {@code System.nanoTime()}. */
        KvReply answer(NodeRequest request, long deadlineNs);
    }

    private final Scripts scripts = new Scripts();
    private volatile Node node = (request, deadlineNs) -> NOT_ALLOWED;

    /** Returns the member's scripts. Their cache serves whether it leads or follows. */
    public Scripts cache() {
        return scripts;
    }

    public void askNodeBy(Node answers) {
        node = answers;
    }

    /** As {@link Scripts#execute}; {@code store} gets the commands on keys, and the unknown ones. */
    public KvReply execute(List<byte[]> words, ScriptHost store) {
        final long deadlineNs = System.nanoTime() + ScriptRunner.MAX_RUN_NS;
        return scripts.execute(words, called -> {
            final String name = CommandTable.name(called.getFirst());
            if (Needs.isKnown(name) || !RequestParser.hasRow(name)) {
                return store.call(called);
            }
            return ALLOWED.contains(name) ? answer(called, deadlineNs) : NOT_ALLOWED;
        });
    }

    private KvReply answer(List<byte[]> words, long deadlineNs) {
        return switch (RequestParser.parse(new RequestReader.RawRequest(words, null, 0, 0))) {
            case Request.Immediate(KvReply reply) -> reply;
            case Request.OfConnection.Select select ->
                select.exists() ? KvReply.Ok.OK : KvReply.Failure.error("DB index is out of range");
            case NodeRequest request -> node.answer(request, deadlineNs);
            default -> NOT_ALLOWED;
        };
    }
}
