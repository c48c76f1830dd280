package io.balsa.mapreduce.coordinator;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.balsa.admin.ChangeWords;
import io.balsa.admin.Json;
import io.balsa.admin.LeaderHandler;
import io.balsa.admin.LeaderHandler.Verdict;
import io.balsa.admin.NodeStatus;
import io.balsa.aeron.shared.RequestHandler;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AnswerCodec;
import io.balsa.mapreduce.wire.GroupMessages;
import io.balsa.mapreduce.wire.GroupMessages.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;

/** Answers the questions of {@link GroupMessages}, each on a virtual thread, and passes all other requests on. */
final class GroupRequests implements RequestHandler {
    /** Shorter than the time after which a client asks the next coordinator. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofMillis(700);
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(5);

    private final RaftNode<?> raft;
    private final RaftReplica replica;
    private final String ownLink;
    private final Supplier<NodeStatus> status;
    private final RequestHandler jobs;

    /** @param ownLink where this coordinator is asked */
    GroupRequests(RaftNode<?> raft, RaftReplica replica, String ownLink, Supplier<NodeStatus> status,
                  RequestHandler jobs) {
        this.raft = raft;
        this.replica = replica;
        this.ownLink = ownLink;
        this.status = status;
        this.jobs = jobs;
    }

    @Override
    public void onRequest(byte[] request, Reply reply) {
        if (GroupMessages.isQuestion(request)) {
            Thread.ofVirtual().name("mr-group").start(() -> reply.send(answer(GroupMessages.decode(request))));
        } else if (replica.standsAside()) {
            reply.send(AnswerCodec.encode(new Answer.NotLeader(replica.leadership().leader())));
        } else {
            jobs.onRequest(request, reply);
        }
    }

    private byte[] answer(List<String> words) {
        return switch (words.size() < 2 ? "" : words.get(1)) {
            case GroupMessages.STATUS -> Json.write(status.get()).getBytes(UTF_8);
            case GroupMessages.LINKS -> GroupMessages.encode(replica.leadership().leads() ? links() : List.of());
            default -> new Outcome(verdict(words), replica.leadership().leader()).encode();
        };
    }

    /** Sorted, so that a client goes through them in one order, whichever leader has named them. */
    private List<String> links() {
        return Stream.concat(Stream.of(ownLink), raft.status().peers().stream().map(RaftStatus.Peer::advertised))
            .filter(link -> !link.isEmpty()).sorted().toList();
    }

    private Verdict verdict(List<String> words) {
        try {
            if (words.size() >= 3 && words.get(1).equals(GroupMessages.HANDOVER)) {
                return handOver(ChangeWords.id(words.get(2)),
                    words.size() == 3 ? OptionalInt.empty() : OptionalInt.of(ChangeWords.id(words.get(3))));
            }
            final LeaderHandler handler = handler(CHANGE_TIMEOUT);
            return GroupMessages.CHANGES.read(words).map(handler::apply).orElseGet(handler::list);
        } catch (IllegalArgumentException e) {
            return new Verdict.Refused(e.getMessage());
        }
    }

    private Verdict handOver(int from, OptionalInt to) {
        final LeaderHandler handler = handler(HANDOVER_TIMEOUT);
        return to.isEmpty() && from != raft.status().nodeId() ? handler.list() : handler.handOver(to);
    }

    private LeaderHandler handler(Duration timeout) {
        return new LeaderHandler(raft::status, raft::change, raft::handOver, timeout);
    }
}
