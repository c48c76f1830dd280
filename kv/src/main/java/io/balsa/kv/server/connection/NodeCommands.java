package io.balsa.kv.server.connection;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.NodeRequest;
import io.balsa.kv.server.admin.ReplicationWait;
import io.balsa.kv.server.net.Response;
import io.balsa.kv.server.pubsub.Subscriber;
import io.balsa.kv.server.route.ReplyRoom;
import io.balsa.kv.server.route.Slot;

/** Answers the {@link NodeRequest}s of one connection. It may block, so a socket loop must not call it. */
public final class NodeCommands {
    private final Shared shared;
    private final Client client;
    private final ReplyRoom room;

    NodeCommands(Shared shared, Client client, ReplyRoom room) {
        this.room = room;
        this.shared = shared;
        this.client = client;
    }

    /**
     * Answers the INFO or PUBSUB of a script, which has no connection. The reply is charged to no budget. Throws
     * {@code IllegalArgumentException} for any other request.
     *
     * @throws CommandException if PUBSUB has no answer by {@code deadlineNs}, which undoes the script
     */
    public static KvReply answerScript(Shared shared, NodeRequest request, long deadlineNs) {
        return switch (request) {
            case NodeRequest.Info info -> new NodeInfo(shared).info(info.sections());
            case NodeRequest.PubSub asked -> {
                final KvReply reply = shared.node().census().answer(asked, bytes -> true, deadlineNs); // one at a time
                if (reply instanceof KvReply.Failure failure && failure.code() == KvReply.Code.UNAVAILABLE) {
                    throw new CommandException("the script has changed nothing, since " + failure.reason());
                }
                yield reply;
            }
            default -> throw new IllegalArgumentException(request + " needs a connection");
        };
    }

    /**
     * Executes {@code request} and returns its answer. WAIT, PUBSUB and subscribing may block. A change of
     * subscriptions takes effect only when the response is written.
     */
    Response answer(NodeRequest request) {
        return switch (request) {
            case NodeRequest.Info info -> Response.of(new NodeInfo(shared).info(info.sections()));
            case NodeRequest.Role role -> Response.of(new NodeInfo(shared).role());
            case NodeRequest.Config config -> Response.of(new NodeInfo(shared).config(config.patterns()));
            case NodeRequest.Wait wait -> Response.of(
                new ReplicationWait(shared.replica(), shared.node().statusLinks(), client.socket()).answer(wait));
            case NodeRequest.ClientInfo info -> Response.of(new ClientList(shared, client).info());
            case NodeRequest.Clients clients -> Response.of(new ClientList(shared, client).answer(clients, room));
            case NodeRequest.Sentinel asked -> Response.of(shared.node().sentinel().answer(asked));
            case NodeRequest.Subscribe subscribe -> subscribe(subscribe);
            case NodeRequest.Unsubscribe unsubscribe -> writer -> client.subscriber().unsubscribe(unsubscribe, writer);
            case NodeRequest.PubSub asked -> Response.of(count(asked));
        };
    }

    /** Answers for all nodes, or for this one on a direct connection, which is how another node asks. */
    private KvReply count(NodeRequest.PubSub request) {
        return room.reply(memory -> client.permissions().isDirect() ? shared.node().channels().answer(request, memory)
            : shared.node().census().answer(request, memory, System.nanoTime() + shared.requestTimeoutNs()));
    }

    /**
     * Returns a response that, when written, subscribes the client and starts the node's {@code LeaderWatch}. It first
     * asks the leader for a read index, and the client gets only messages after that index, since this node may have
     * old messages yet to apply. A subscription to Sentinel events alone needs no index. If the request for the index
     * fails, as it does without a leader, the response is that error and the connection ends after it.
     */
    private Response subscribe(NodeRequest.Subscribe request) {
        final KvReply end = request.isForEvents() ? new KvReply.Int(Subscriber.EVENTS_ONLY)
            : shared.access().users().ask(Slot.of(new Call.ReadIndex()), client.permissions().caller(),
                System.nanoTime() + shared.requestTimeoutNs());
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
