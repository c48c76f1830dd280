package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.kv.data.ErrorWords;
import io.balsa.kv.data.KvReply;

/**
 * Holds a node's answer to {@code BALSA.STATUS}, which shows the cluster that a connection has reached.
 *
 * @param json empty if the node's version has no status, or the connection's user may not ask for it
 */
public record StatusReply(Optional<String> json) {
    /** Loading a JSON parser would take longer than the whole call of a short-lived client. */
    private static final Pattern CLUSTER_ID = Pattern.compile("\"clusterId\":\"(\\p{XDigit}{1,16})\"");

    /**
     * Asks over a connection that has logged in and awaits no reply.
     *
     * @throws IOException also for a temporary refusal, so that a busy node of another cluster never passes
     */
    public static StatusReply ask(RespConnection connection, long deadlineNs) throws IOException {
        final KvReply reply = connection.ask(deadlineNs, "BALSA.STATUS");
        if (reply instanceof KvReply.Failure(KvReply.Code code, String message)
            && code != KvReply.Code.NOAUTH && code != KvReply.Code.NOPERM
            && !message.startsWith(ErrorWords.UNKNOWN_COMMAND)) {
            throw new IOException("it does not tell its cluster id now: " + message);
        }
        return new StatusReply(reply instanceof KvReply.Bulk(byte[] text) && text != null
            ? Optional.of(new String(text, UTF_8)) : Optional.empty());
    }

    /** Returns the node's cluster id, if it has told one. */
    public OptionalLong clusterId() {
        final Matcher field = CLUSTER_ID.matcher(json.orElse(""));
        return field.find() ? OptionalLong.of(Long.parseUnsignedLong(field.group(1), 16)) : OptionalLong.empty();
    }

    /** Throws if the node at {@code address} has told another id than {@code expected}. */
    public void requireCluster(long expected, HostPort address) throws OtherClusterException {
        final long found = clusterId().orElse(expected);
        if (found != expected) {
            throw new OtherClusterException(address, found, expected);
        }
    }
}
