package io.balsa.client.internal.message;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

import io.balsa.client.internal.admin.SentAdminMessages;
import io.balsa.client.internal.message.PortAnswer.Role;
import io.balsa.client.internal.message.Result.Status;
import io.balsa.client.internal.message.StreamMessages.Reply;
import io.balsa.raft.CommandId;
import io.balsa.raft.Feed;
import io.balsa.raft.Reading;

/**
 * Writes every message of {@code client.xml}, each field with a value of its own. {@code .ci/formats} compiles this
 * class against commit fcb8a450 as well, so it uses what both have.
 */
final class SentMessages {
    private static final byte[] BODY = {0x11, 0x22, 0x33};

    private SentMessages() {
    }

    static List<String> written() {
        return all().stream().map(SentMessage::line).toList();
    }

    static List<SentMessage> all() {
        final List<SentMessage> all = new ArrayList<>(envelopes());
        all.addAll(queries());
        all.addAll(streamsAndFeed());
        all.addAll(SentAdminMessages.all());
        return all;
    }

    private static List<SentMessage> envelopes() {
        return List.of(SentMessage.request("query", PortOperation.QUERY),
            SentMessage.request("open-stream", PortOperation.OPEN_STREAM),
            SentMessage.request("submit", PortOperation.SUBMIT),
            SentMessage.request("feed", PortOperation.FEED),
            SentMessage.of("request-unpinned", new PortRequest(1, "", OptionalLong.empty(), 0, BODY),
                PortRequest::encode, PortRequest::decode),
            answer("done", Status.DONE, Role.LEADS),
            answer("elsewhere", Status.ELSEWHERE, Role.FOLLOWS),
            answer("not-here", Status.NOT_HERE, Role.LEADERLESS),
            answer("refused", Status.REFUSED, Role.LEADS),
            answer("gone", Status.GONE, Role.FOLLOWS));
    }

    private static SentMessage answer(String name, Status status, Role role) {
        return SentMessage.of("answer-" + name, new PortAnswer(new Result(status, 201, BODY), 202, 203, role, "a:1"),
            PortAnswer::encode, PortAnswer::decode);
    }

    private static List<SentMessage> queries() {
        return List.of(query("leader", Reading.LEADER), query("lease", Reading.LEASE),
            query("anywhere", Reading.ANYWHERE), query("stale", Reading.STALE),
            query("aged", Reading.atMost(Duration.ofNanos(301))),
            SentMessage.of("result", BODY, QueryMessages::result, QueryMessages::readResult),
            SentMessage.<byte[]>of("result-null", null, QueryMessages::result, QueryMessages::readResult));
    }

    private static SentMessage query(String name, Reading reading) {
        return SentMessage.of("query-" + name, new QueryMessages.Asked("größe", reading, BODY), QueryMessages::query,
            QueryMessages::readQuery);
    }

    private static List<SentMessage> streamsAndFeed() {
        final List<Reply> replies =
            List.of(new Reply(601, Reply.Kind.VALUE, BODY), new Reply(602, Reply.Kind.NULL, new byte[0]), Reply.LOST);
        final List<Feed.Entry<byte[]>> entries =
            List.of(new Feed.Command<>(801, 802, BODY), new Feed.Time<>(803, 804, 805, 806, 807));
        return List.of(
            SentMessage.of("session", new StreamMessages.Opened(401, 402, 403), StreamMessages::opened,
                StreamMessages::readOpened),
            SentMessage.of("commands",
                new StreamMessages.Batch(new CommandId(501, 503, 502), List.of(BODY, new byte[0])),
                StreamMessages::batch, StreamMessages::readBatch),
            SentMessage.of("replies", new StreamMessages.Replies(replies, true), StreamMessages::replies,
                StreamMessages::readReplies),
            SentMessage.of("feed-request", new FeedMessages.Asked(new Feed.Position(701, 702, 703), 704, 705),
                FeedMessages::request, FeedMessages::readRequest),
            SentMessage.of("feed-batch", new Feed.Batch<>(entries, new Feed.Position(808, 809, 810)),
                FeedMessages::batch, FeedMessages::readBatch));
    }
}
