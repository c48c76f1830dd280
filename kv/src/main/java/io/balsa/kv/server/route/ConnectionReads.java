package io.balsa.kv.server.route;

import java.time.Duration;
import java.util.function.Function;
import java.util.function.LongPredicate;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.ReadingWords;
import io.balsa.kv.resp.Request;
import io.balsa.kv.server.Replica;
import io.balsa.raft.Reading;

/**
 * Keeps the read consistency of one connection, and the staleness of its last read.
 *
 * <p>A batch is either for the leader, or holds only reads that this member serves in one way. It begins when the batch
 * before is answered, which orders the reads at this member with the connection's writes at the leader. Not for several
 * threads.
 */
public final class ConnectionReads {
    /** Reserves memory for replies. It is null for the member's own reads, which are short. */
    private ReplyRoom room;
    private Reading chosen = Reading.LEADER;
    /** The consistency of the current batch; null until the batch holds a request for the store. */
    private Reading ofBatch;
    /** Whether the state of this member may lack a write of this connection. */
    private boolean behindOwnWrites;
    /** Whether this member has served the read whose answer comes next. */
    private boolean servedHere;
    /** The age of the state that served that read, or {@code UNKNOWN_AGE}. It is valid only if {@code servedHere}. */
    private long servedAgeMs;
    private long lastAgeMs = ReadingWords.UNKNOWN_AGE;

    /** Sets the memory in which the replies to reads are built. */
    public void buildIn(ReplyRoom replies) {
        room = replies;
    }

    /** Runs {@code read} within the reply budget, as {@link ReplyRoom#build} does, or unbounded if there is none. */
    Route.Result build(Function<LongPredicate, Route.Result> read) {
        return room == null ? read.apply(bytes -> true) : room.build(read);
    }

    /** Returns the memory for the replies; null where they are not counted. */
    public ReplyRoom room() {
        return room;
    }

    /** Returns the consistency that the client chose for its reads; {@code needed} may be stricter. */
    public Reading chosen() {
        return chosen;
    }

    public void choose(Reading reading) {
        chosen = reading;
    }

    /** Forgets the consistency of the previous batch, so that the next request is admitted whatever it needs. */
    public void beginBatch() {
        ofBatch = null;
    }

    /**
     * Admits {@code request} to the batch. Returns false if it needs another consistency, and so the next batch. WATCH
     * and reads that bypass the log ask for {@code chosen}. Logged calls, read index requests, steps of a transaction
     * and commands in a client's own session ask for the leader. Other requests fit any batch.
     */
    public boolean admit(Request request) {
        return switch (request) {
            case Request.Plain(Call call) ->
                admit(call instanceof Call.Look && !(call instanceof Call.ReadIndex) ? chosen : Reading.LEADER);
            case Request.Keys keys -> admit(chosen);
            case Request.Scan scan -> admit(chosen);
            case Request.OfTransaction.Watch watch -> admit(chosen); // the reads that follow are no older
            case Request.OfTransaction.Step step -> admit(Reading.LEADER);
            case Request.InSession inSession -> admit(Reading.LEADER);
            default -> true;
        };
    }

    /** Tells whether the batch has this consistency. The first call of a batch sets {@code ofBatch} to it. */
    private boolean admit(Reading reading) {
        if (ofBatch == null) {
            ofBatch = reading;
        }
        return ofBatch.equals(reading);
    }

    /**
     * Returns the consistency that this batch needs. A read of bounded staleness becomes linearizable while this member
     * may lack one of the connection's writes. The result is {@code LEADER} while no request has set {@code ofBatch}.
     */
    public Reading needed() {
        if (ofBatch == null) {
            return Reading.LEADER;
        }
        return behindOwnWrites && ofBatch.maxAge().isPresent() ? Reading.ANYWHERE : ofBatch;
    }

    /**
     * Records that this member serves the next read, and the age of its state, for {@code answered}. Call it before the
     * state is read, since the state can only become newer. A {@code LEADER} or {@code ANYWHERE} read has age 0. Any
     * other, even a {@code LEASE} read, has the replica's age plus 1 ms, capped at the read's staleness bound, or
     * {@code UNKNOWN_AGE} if neither is known.
     */
    void serving(Reading reading, Replica replica) {
        servedHere = true;
        if (reading.equals(Reading.LEADER) || reading.equals(Reading.ANYWHERE)) {
            servedAgeMs = 0;
            return;
        }
        final long boundMs = reading.maxAge().map(Duration::toMillis).orElse(Long.MAX_VALUE);
        final long ageMs = Math.min(boundMs, replica.age().map(age -> age.toMillis() + 1).orElse(Long.MAX_VALUE));
        servedAgeMs = ageMs == Long.MAX_VALUE ? ReadingWords.UNKNOWN_AGE : ageMs;
    }

    /**
     * Sets {@code lastAgeMs} after a read, or {@code behindOwnWrites} after a write, even a failed one. Call it for
     * each reply, in order; it resets {@code servedHere}. A forwarded or logged read has age 0, and a failed one
     * {@code UNKNOWN_AGE}. A read of age 0 that this member served clears {@code behindOwnWrites}, unless its batch was
     * for the leader.
     */
    public void answered(Call call, KvReply reply) {
        if (call instanceof Call.Update update && !update.command().isRead()) {
            behindOwnWrites = true;
        } else if (call instanceof Call.Update || call instanceof Call.Look) {
            final long ageMs = servedHere ? servedAgeMs : 0;
            lastAgeMs = reply instanceof KvReply.Failure ? ReadingWords.UNKNOWN_AGE : ageMs;
            // A read for the leader may have been confirmed before the writes of its own batch.
            if (servedHere && lastAgeMs == 0 && !Reading.LEADER.equals(ofBatch)) {
                behindOwnWrites = false;
            }
        }
        servedHere = false;
    }

    /**
     * Returns the answer to {@code BALSA.AGE}: the age in milliseconds of the state that the last read saw. It is
     * {@code UNKNOWN_AGE} before the first read, after a failed one, or if the replica could not tell.
     */
    public KvReply lastAge() {
        return new KvReply.Int(lastAgeMs);
    }
}
