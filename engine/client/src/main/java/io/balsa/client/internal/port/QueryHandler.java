package io.balsa.client.internal.port;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

import io.balsa.client.internal.Cancellation;
import io.balsa.client.internal.Quota;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.QueryMessages;
import io.balsa.client.internal.message.Result;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.Nullable;

/** Answers clients' queries at a member, and refuses those that would wait for more than half of their time. */
public final class QueryHandler {
    /** The member's own reads wait behind so many functions at most. */
    private static final int MAX_QUERIES = 4096;
    private static final Result TOO_LATE = Result.overloaded("the query has waited too long for its turn");

    private final ServedGroup group;
    private final LocalMember<?> member;
    private final QueryPace pace;
    /** Leaves most of {@code maxPending} to the member's own callers. */
    private final Quota underWay;
    /** By name: decodes a question, and returns what runs between two commands. */
    private final Map<String, Function<byte[], Supplier<Result>>> queries = new HashMap<>();
    /** When the function of a request without a ticket last returned. Only the functions use it. */
    private long unwatchedRanNs;

    /** Offers queries for the group. */
    public QueryHandler(ServedGroup group, LocalMember<?> member) {
        this.group = group;
        this.member = member;
        pace = new QueryPace(group::nowNs);
        unwatchedRanNs = group.nowNs();
        underWay = new Quota(Math.clamp(member.config().maxPending() / 4, 1, MAX_QUERIES));
        group.on(PortOperation.QUERY, this::handle);
    }

    /** Adds a query, before the port starts. */
    public <Q, A> void add(String name, Codec<Q> questions, Codec<A> answers,
                           Function<? super Q, ? extends @Nullable A> function) {
        if (queries.containsKey(name)) {
            throw new IllegalArgumentException("query " + name + " is answered twice; give each its own name");
        }
        queries.put(name, bytes -> {
            final Q question = decode(name, questions, bytes);
            return () -> {
                try { // encoded here, since later commands may change what the function returns
                    final A answer = function.apply(question);
                    return Result.done(0, QueryMessages.result(answer == null ? null : answers.encode(answer)));
                } catch (RuntimeException | StackOverflowError e) {
                    return Result.refused("query " + name + " threw " + e);
                }
            };
        });
    }

    private static <Q> Q decode(String name, Codec<Q> questions, byte[] bytes) {
        try {
            return questions.decodeStrictly(bytes);
        } catch (RuntimeException e) {
            throw new RaftException("the question of query " + name + " cannot be read: " + e
                + "; give client and port the same Query", e);
        }
    }

    private CompletableFuture<Result> handle(PortRequest request) {
        final QueryMessages.Asked asked = QueryMessages.readQuery(request.body());
        final Function<byte[], Supplier<Result>> query = queries.get(asked.name());
        if (query == null) {
            return CompletableFuture.completedFuture(Result.notHere("the port answers no query " + asked.name()
                + " for group " + group.name() + "; add it with ClientPort's answer"));
        }
        if (member.knowsNoGroup() && !asked.reading().equals(Reading.STALE)) {
            return CompletableFuture.completedFuture(Result.elsewhere("it cannot read now: it knows no leader"));
        }
        if (underWay.left() <= 0) {
            return CompletableFuture.completedFuture(Result.overloaded("too many queries are under way at its port"));
        }
        final long arrivedNs = group.nowNs();
        final long leftNs = request.ticket().leftNs();
        final long waitNs = pace.waitNs(underWay.held(), arrivedNs);
        if (waitNs > leftNs / 2) {
            return CompletableFuture.completedFuture(Result.overloaded("a query would wait " + waitNs / 1_000_000
                + " ms, more than half of its time; ask less often, or allow more time"));
        }
        final Supplier<Result> function = query.apply(asked.question());
        final Supplier<Result> inTurn = request.isWatched()
            ? () -> group.nowNs() - arrivedNs < leftNs ? function.get() : TOO_LATE
            : () -> runUnwatched(function, arrivedNs);
        final CompletableFuture<LookOutcome<Result>> look =
            underWay.hold(1, () -> member.look(() -> pace.run(inTurn, arrivedNs), asked.reading()));
        return Cancellation.passBack(look, look.thenApply(outcome -> result(outcome, request.seenIndex())));
    }

    /**
     * Runs a query without a ticket, unless it has waited for an election timeout: its client has sent a copy by then.
     * It runs all the same if no such query has run meanwhile, or a long queue would drop every copy.
     */
    private Result runUnwatched(Supplier<Result> function, long arrivedNs) {
        if (group.nowNs() - arrivedNs >= group.electionTimeout().toNanos() && unwatchedRanNs - arrivedNs > 0) {
            return TOO_LATE;
        }
        final Result result = function.get();
        unwatchedRanNs = group.nowNs();
        return result;
    }

    private Result result(LookOutcome<Result> outcome, long seenIndex) {
        return switch (outcome) {
            case LookOutcome.Seen<Result> seen when seen.index() < seenIndex ->
                Result.elsewhere("it has applied entry " + seen.index() + ", and the client has seen " + seenIndex);
            case LookOutcome.Seen<Result> seen when seen.index() == 0 && !member.leadership().leads() ->
                Result.elsewhere("its member has no state yet");
            case LookOutcome.Seen<Result> seen -> new Result(seen.value().status(), seen.index(), seen.value().body());
            case LookOutcome.NotReadable<Result> no when no.reason() == Outcome.Reason.OVERLOADED ->
                Result.overloaded("too many reads wait at the member");
            case LookOutcome.NotReadable<Result> no -> Result.elsewhere("it cannot read now: " + no.reason());
            case LookOutcome.TimedOut<Result> late -> Result.elsewhere("its time ran out");
        };
    }
}
