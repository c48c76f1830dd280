package io.balsa.kv.server;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.store.User;

/** Answers {@code CLIENT INFO}, {@code LIST} and {@code KILL} for the connections of this node. */
final class ClientList {
    /** Older redis-py requires these fields, which describe buffers that only Redis has. */
    private static final String BUFFERS = " multi=-1 qbuf=0 qbuf-free=0 argv-mem=0 obl=0 oll=0 tot-mem=0\n";

    private final RespServer.Shared shared;
    private final ClientConnection caller;

    ClientList(RespServer.Shared shared, ClientConnection caller) {
        this.shared = shared;
        this.caller = caller;
    }

    KvReply info() {
        return Response.text(line(caller).stripTrailing() + BUFFERS);
    }

    KvReply answer(NodeRequest.Clients request) {
        final List<ClientConnection> chosen = shared.node().open().all().stream()
            .filter(client -> (request.includesCaller() || client != caller) && matches(client, request.filter()))
            .sorted(Comparator.comparingLong(ClientConnection::id)).toList();
        return switch (request.action()) {
            case LIST -> Response.text(chosen.stream().map(this::line).collect(Collectors.joining()));
            case KILL -> new KvReply.Int(kill(chosen));
            case KILL_ONE -> kill(chosen) == 0 ? KvReply.Failure.error("No such client") : KvReply.Ok.OK;
        };
    }

    private boolean matches(ClientConnection client, Map<String, Set<String>> filter) {
        final Map<String, Object> fields = fields(client);
        return filter.keySet().stream().allMatch(name -> filter.get(name).contains(fields.get(name).toString()));
    }

    private int kill(List<ClientConnection> clients) {
        for (final ClientConnection client : clients) {
            if (client == caller) {
                caller.endAfterReply();
            } else {
                shared.node().open().evict(client);
            }
        }
        return clients.size();
    }

    private String line(ClientConnection client) {
        return fields(client).entrySet().stream().map(field -> field.getKey() + "=" + field.getValue())
            .collect(Collectors.joining(" ", "", "\n"));
    }

    private Map<String, Object> fields(ClientConnection client) {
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
