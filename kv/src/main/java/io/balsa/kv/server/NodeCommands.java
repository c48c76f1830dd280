package io.balsa.kv.server;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.NodeRequest;

/** Answers the {@link NodeRequest}s of one connection. For a thread that may wait. */
final class NodeCommands {
    private final RespServer.Shared shared;
    private final ClientConnection client;

    NodeCommands(RespServer.Shared shared, ClientConnection client) {
        this.shared = shared;
        this.client = client;
    }

    Response answer(NodeRequest request) {
        return switch (request) {
            case NodeRequest.Info info -> Response.of(new NodeInfo(shared).info(info.sections()));
            case NodeRequest.Role role -> Response.of(new NodeInfo(shared).role());
            case NodeRequest.Config config -> Response.of(new NodeInfo(shared).config(config.patterns()));
            case NodeRequest.Wait wait -> Response.of(new ReplicationWait(shared, client.socket()).answer(wait));
            case NodeRequest.ClientInfo info -> Response.of(new ClientList(shared, client).info());
            case NodeRequest.Clients clients -> Response.of(new ClientList(shared, client).answer(clients));
            case NodeRequest.Sentinel asked ->
                Response.of(new SentinelCommands(shared.router(), shared.node().address()).answer(asked));
            case NodeRequest.Subscribe subscribe -> subscribe(subscribe);
            case NodeRequest.Unsubscribe unsubscribe -> writer -> client.subscriber().unsubscribe(unsubscribe, writer);
            case NodeRequest.PubSub asked -> Response.of(shared.node().channels().answer(asked));
        };
    }

    /** Asks the leader where the log ends, since this node may have old messages yet to apply. */
    private Response subscribe(NodeRequest.Subscribe request) {
        final KvReply end = LeaderWatch.serves(request) ? new KvReply.Int(Subscriber.EVENTS_ONLY)
            : shared.access().users().ask(Slot.of(new Call.ReadIndex()), client.permissions().caller(),
                System.nanoTime() + shared.requestDeadlineNs());
        if (end instanceof KvReply.Int index) {
            return writer -> {
                client.subscriber().subscribe(request, index.value(), writer);
                shared.node().leaderWatch().start();
            };
        }
        client.endAfterReply(); // libraries renew their subscriptions after a lost connection, but not after an error
        return Response.of(end);
    }
}
