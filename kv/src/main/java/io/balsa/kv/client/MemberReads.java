package io.balsa.kv.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.ReadingWords;
import io.balsa.kv.resp.RespConnection;
import io.balsa.raft.Reading;

/**
 * Makes a client's reads as its {@link Reading} says. Reads that any member serves have a connection of their own,
 * which stays with its node while writes follow the leader. One call at a time.
 */
public final class MemberReads implements AutoCloseable {
    private static final List<byte[]> AGE = List.of("BALSA.AGE".getBytes(StandardCharsets.US_ASCII));

    private final ClientCalls leader;
    private final ClientCalls member;
    private Reading reading = Reading.LEADER;
    private boolean hasWritten;
    /** The connection whose node is known to hold all writes of this client. Or null. */
    private RespConnection caughtUp;
    private long ageMs = ReadingWords.UNKNOWN_AGE;

    public MemberReads(ClientCalls leader) {
        this.leader = leader;
        this.member = leader.sibling(this::exchange);
    }

    public void choose(Reading chosen) {
        reading = chosen.equals(Reading.LEASE) ? Reading.LEADER : chosen; // the store has no leases
    }

    /** Notes a write of this client, which reads of a bounded age must show. */
    public void writing() {
        hasWritten = true;
        caughtUp = null;
    }

    public KvReply read(Call.Look look) {
        ageMs = ReadingWords.UNKNOWN_AGE;
        if (!reading.equals(Reading.LEADER)) {
            return reading.equals(Reading.STALE) ? member.read(look) : member.readAfter(leader, look);
        }
        final KvReply reply = leader.read(look);
        ageMs = 0;
        return reply;
    }

    /** Returns how old the last read may have been. */
    public Optional<Duration> age() {
        return ageMs < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(ageMs));
    }

    private KvReply exchange(RespConnection connection, List<byte[]> words, long deadlineNs) throws IOException {
        final boolean catchesUp = hasWritten && connection != caughtUp && reading.maxAge().isPresent();
        connection.send(ReadingWords.command(catchesUp ? Reading.ANYWHERE : reading));
        connection.send(words);
        connection.send(AGE);
        connection.flush();
        connection.receive(deadlineNs); // a node that refuses the reading refuses the read too
        final long leftNs = deadlineNs - System.nanoTime();
        final KvReply reply = connection.receive(deadlineNs);
        // a long reply that arrives steadily may outlast the deadline
        final KvReply age = connection.receive(System.nanoTime() + leftNs);
        if (!(reply instanceof KvReply.Failure)) {
            ageMs = age instanceof KvReply.Int(long millis) ? millis : ReadingWords.UNKNOWN_AGE;
            if (catchesUp) {
                caughtUp = connection;
            }
        }
        return reply;
    }

    @Override
    public void close() {
        member.close();
    }
}
