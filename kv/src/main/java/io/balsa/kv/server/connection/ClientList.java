package io.balsa.kv.server.connection;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.server.net.Response;
import io.balsa.kv.server.route.ReplyRoom;
import io.balsa.kv.store.User;

/** Answers {@code CLIENT INFO}, {@code LIST} and {@code KILL} for the connections of this node. */
final class ClientList {
    /** Older redis-py requires these fields, which describe buffers that only Redis has. */
    private static final String BUFFERS = " multi=-1 qbuf=0 qbuf-free=0 argv-mem=0 obl=0 oll=0 tot-mem=0\n";

    private final Shared shared;
    private final Client caller;

    /** Prepares to answer {@code caller}, the connection that has sent the request. */
    ClientList(Shared shared, Client caller) {
        this.shared = shared;
        this.caller = caller;
    }

    /** Returns the reply to {@code CLIENT INFO}: the caller's own line, followed by {@code BUFFERS}. */
    KvReply info() {
        return Response.text(line(caller).stripTrailing() + BUFFERS);
    }

    /**
     * Lists or closes the connections that match the request's filter, in the order of their ids. LIST builds its reply
     * within {@code room}, and KILL returns the count. KILL_ONE returns OK, or an error if no connection matches.
     */
    KvReply answer(NodeRequest.Clients request, ReplyRoom room) {
        final List<Client> chosen = shared.node().open().all().stream()
            .filter(client -> (request.includesCaller() || client != caller) && matches(client, request.filter()))
            .sorted(Comparator.comparingLong(Client::id)).toList();
        return switch (request.action()) {
            case LIST -> room.reply(memory -> lines(chosen, memory));
            case KILL -> new KvReply.Int(kill(chosen));
            case KILL_ONE -> kill(chosen) == 0 ? KvReply.Failure.error("No such client") : KvReply.Ok.OK;
        };
    }

    /** Returns one bulk string with a line for each client, or {@code NO_ROOM} if {@code memory} denies the bytes. */
    private KvReply lines(List<Client> clients, LongPredicate memory) {
        final List<String> lines = new ArrayList<>(clients.size());
        for (final Client client : clients) {
            lines.add(line(client));
            if (!memory.test(2L * lines.getLast().length())) { // joining and encoding copy it
                return ReplyRoom.NO_ROOM;
            }
        }
        return Response.text(String.join("", lines));
    }

    /** Tells whether each field that {@code filter} names has one of the values that {@code filter} gives for it. */
    private boolean matches(Client client, Map<String, Set<String>> filter) {
        final Map<String, Object> fields = fields(client);
        return filter.keySet().stream().allMatch(name -> filter.get(name).contains(fields.get(name).toString()));
    }

    /** Ends the connections and returns their count. The caller's own connection ends only after its reply. */
    private int kill(List<Client> clients) {
        for (final Client client : clients) {
            if (client == caller) {
                caller.endAfterReply();
            } else {
                shared.node().open().evict(client);
            }
        }
        return clients.size();
    }

    /** Formats the client's fields as {@code name=value} pairs with spaces between them, and a final newline. */
    private String line(Client client) {
        return fields(client).entrySet().stream().map(field -> field.getKey() + "=" + field.getValue())
            .collect(Collectors.joining(" ", "", "\n"));
    }

    /** Returns the fields that {@code CLIENT LIST} shows for {@code client}, by their Redis names and in order. */
    private Map<String, Object> fields(Client client) {
        final long nowNs = System.nanoTime();
        final User user = shared.machine().users().of(client.permissions().caller());
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", client.id());
        fields.put("addr", client.socket().remoteAddress());
        fields.put("laddr", client.socket().localAddress());
        fields.put("name", ClientProfile.shown(client.profile().name));
        fields.put("age", TimeUnit.NANOSECONDS.toSeconds(client.ageNs(nowNs)));
        fields.put("idle", TimeUnit.NANOSECONDS.toSeconds(client.idleNs(nowNs)));
        fields.put("flags", client.subscriber().isSubscribed() ? "P" : "N");
        fields.put("db", 0);
        fields.put("sub", client.subscriber().count(false));
        fields.put("psub", client.subscriber().count(true));
        fields.put("omem", client.subscriber().backlogBytes());
        fields.put("user", user == null ? "" : user.name());
        fields.put("resp", client.profile().protocol);
        fields.put("lib-name", client.profile().library);
        fields.put("lib-ver", client.profile().libraryVersion);
        return fields;
    }
}
