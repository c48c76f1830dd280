package io.balsa.kv.server.connection;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.RequestParser;
import io.balsa.kv.server.net.ClientSocket;
import io.balsa.kv.server.net.RareWarning;
import io.balsa.kv.store.Needs;

/**
 * Warns of commands that are refused for their size, since some libraries ignore the reply. It judges replies, so that
 * the client's own node warns, and a replay of the log does not. For any thread.
 */
public final class SizeRefusals {
    /**
     * Matches the limits whose replies lack the code TOOLARGE, which sessions reserve for commands outside the log.
     * Only the group is logged, since the rest of an error may quote a key or a value.
     */
    private static final Pattern LIMIT =
        Pattern.compile("(?:Transaction discarded because of: |Protocol error: |ERR |TOOLARGE )?(" + String.join("|",
            "(?:a key of|an entry of|an array of|the payload holds a string of) # (?:bytes|words), the limit is #",
            "the value would be # bytes long, the limit is #",
            "the values are # bytes, the limit for one reply is #",
            "the (?:reply|operation) would hold more than # (?:values|members)",
            "the reply would pass # bytes(?:, # values or # nested arrays)?",
            "the dump would be longer than # bytes",
            "the payload unpacks to more than # (?:bytes|values)",
            "the transaction exceeds # bytes or # words",
            "the commands would search more than # elements or rewrite more than # bytes",
            "the commands would take more than # steps",
            "this needs more than the # KiB that the heap has for one request",
            "more than # keys, or # bytes of them",
            "the writes and the reply must fit one log entry of # bytes",
            "a command has at most # words of # bytes each",
            "script exceeded the limit of # (?:bytes|values|nested arrays)",
            "a line longer than # bytes",
            "invalid bulk length").replace("#", "\\d{1,20}") + ")");

    private final RareWarning warning = new RareWarning();

    /** Warns if {@code failure} reports a size limit. {@code words} is what remains of the request, if anything. */
    void note(KvReply.Failure failure, List<byte[]> words, ClientSocket client, long nowNs) {
        limitIn(failure).ifPresent(limit -> warning.log(nowNs, nameIn(words) + " of client " + client.name()
            + " is refused for its size (" + limit + "); check that the client notices the error, and split the data"));
    }

    private static Optional<String> limitIn(KvReply.Failure failure) {
        if (failure.code() == KvReply.Code.TOOLARGE) {
            return Optional.of(failure.message());
        }
        final Matcher limit = LIMIT.matcher(failure.message());
        return limit.lookingAt() ? Optional.of(limit.group(1)) : Optional.empty();
    }

    /** Returns the command's name if it is a known one. Any other first word may be data. */
    private static String nameIn(List<byte[]> words) {
        final String name = words.isEmpty() ? "" : CommandTable.name(words.getFirst());
        return Needs.isKnown(name) || RequestParser.hasRow(name) ? name : "a command";
    }
}
