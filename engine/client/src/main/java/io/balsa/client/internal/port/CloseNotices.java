package io.balsa.client.internal.port;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.Ticket;

/** Keeps each client's last question of a {@code CloseWatch} until the port closes. For the port's thread. */
final class CloseNotices {
    /** Beyond this the oldest question is dropped. Its client has probably left, and otherwise notices the silence. */
    private static final int MAX_CLIENTS = 1 << 14;

    private final SequencedMap<Asker, RequestHandler.Reply> waiting = new LinkedHashMap<>();

    private record Asker(String key, long client) {
    }

    void add(ClientGrant grant, Ticket ticket, RequestHandler.Reply reply) {
        waiting.putLast(new Asker(grant.name(), ticket.client()), reply);
        if (waiting.size() > MAX_CLIENTS) {
            waiting.pollFirstEntry();
        }
    }

    void sendAll() {
        final byte[] notice = PortAnswer.anonymous(Result.CLOSING).encode();
        waiting.values().forEach(reply -> reply.send(notice));
        waiting.clear();
    }
}
