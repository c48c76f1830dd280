package io.balsa.kv.server.admin;

import java.nio.charset.StandardCharsets;
import java.time.Duration;

import io.balsa.admin.Json;
import io.balsa.admin.LeaderHandler;
import io.balsa.admin.LeaderHandler.Verdict;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.KvReply.Code;
import io.balsa.kv.resp.Request;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.pipeline.Router;

/** Answers requests about the group's members and its leader, where the node beside it leads. */
public final class GroupHandler {
    private final LeaderHandler handler;
    private final Router router;

    /** @param timeout how long an answer may take; a change that takes longer goes on */
    public GroupHandler(Replica replica, Router router, Duration timeout) {
        this.handler = new LeaderHandler(replica::status, replica::change, replica::handOver, timeout);
        this.router = router;
    }

    public KvReply answer(Request.OfGroup request) {
        final Verdict verdict = switch (request) {
            case Request.OfGroup.Members members -> handler.list();
            case Request.OfGroup.Alter alter -> handler.apply(alter.change());
            case Request.OfGroup.MoveLeader move -> handler.handOver(move.to());
        };
        return switch (verdict) {
            case Verdict.Done done -> new KvReply.Bulk(Json.write(done.members()).getBytes(StandardCharsets.UTF_8));
            case Verdict.NotLeader elsewhere -> router.notLeader();
            case Verdict.Refused refused -> KvReply.Failure.error(refused.reason());
            case Verdict.Pending pending ->
                new KvReply.Failure(Code.UNKNOWN, "the change is not complete yet; repeat it to keep waiting");
        };
    }
}
