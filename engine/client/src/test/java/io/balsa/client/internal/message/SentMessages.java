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
import io.balsa.raft.SubmitOutcome.Reason;

/** Writes every message of {@code client.xml}, each field with a value of its own. */
final class SentMessages {
    private static final byte[] BODY = {0x11, 0x22, 0x33};

    private SentMessages() {
    }

    static List<String> written() {
        return all().stream().map(SentMessage::line).toList();
    }

    static List<SentMessage> all() {
        final List<SentMessage> all = new ArrayList<>(envelopes());
        all.addAll(envelopesWithTails());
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
            SentMessage.request("close-stream", PortOperation.CLOSE_STREAM),
            SentMessage.request("open-session", PortOperation.OPEN_SESSION),
            SentMessage.request("close-session", PortOperation.CLOSE_SESSION),
            SentMessage.request("poll", PortOperation.POLL),
            SentMessage.request("version-at", PortOperation.VERSION_AT),
            SentMessage.of("request-unpinned", new PortRequest(1, "", OptionalLong.empty(), 0, BODY),
                PortRequest::encode, PortRequest::decode),
            answer("done", Status.DONE, Role.LEADS),
            answer("elsewhere", Status.ELSEWHERE, Role.FOLLOWS),
            answer("not-here", Status.NOT_HERE, Role.LEADERLESS),
            answer("refused", Status.REFUSED, Role.LEADS),
            answer("gone", Status.GONE, Role.FOLLOWS),
            answer("overloaded", new PortAnswer(Result.overloaded("why"), 301, 302, Role.LEADS, "a:1")),
            answer("not-upgraded",
                new PortAnswer(Result.rejectedBecause("why", Reason.NOT_UPGRADED), 301, 302, Role.LEADS, "a:1")),
            SentMessage.of("tombstone", PortAnswer.tombstone(Result.notHere("why"), 301), PortAnswer::encode,
                PortAnswer::decode),
            SentMessage.of("roll-call", KeepAlive.of(201, List.of(1L, 2L, 300L, 1L << 40)), KeepAlive::encode,
                KeepAlive::decode));
    }

    /** Returns the envelopes that have a ticket, or a list of ports. */
    private static List<SentMessage> envelopesWithTails() {
        final PortRequest withTicket = new PortRequest(KeepAlive.OPERATION, "orders-17", OptionalLong.of(101), 102,
            new byte[] {1, 2}, new Ticket(103, 104, 105));
        final PortRequest withDigest = new PortRequest(PortOperation.SUBMIT_ONCE.number(), "orders-17",
            OptionalLong.of(101), 102, new byte[] {1, 2}, new Ticket(103, 104, 105), PortList.UNKNOWN);
        return List.of(SentMessage.of("request-roll-call", withTicket, PortRequest::encode, PortRequest::decode),
            SentMessage.of("request-submit-once", withDigest, PortRequest::encode, PortRequest::decode),
            answerWithPorts("rejected", Result.rejected(Reason.TOO_LARGE, true)),
            answerWithPorts("closing", Result.CLOSING),
            answerWithPorts("deleted", Result.ofDeleted("orders-17")),
            answerWithPorts("nothing", PollRounds.NOTHING));
    }

    private static SentMessage answerWithPorts(String name, Result result) {
        final PortList ports = PortList.of(List.of("a:1", "[::1]:2"), true);
        return answer(name, new PortAnswer(result, 301, 302, Role.LEADS, "a:1", ports));
    }

    private static SentMessage answer(String name, Status status, Role role) {
        return answer(name, new PortAnswer(new Result(status, 201, BODY), 202, 203, role, "a:1"));
    }

    private static SentMessage answer(String name, PortAnswer answer) {
        return SentMessage.of("answer-" + name, answer, PortAnswer::encode, PortAnswer::decode);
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
