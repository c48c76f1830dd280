package io.balsa.kv.server.route;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.server.Replica;
import io.balsa.kv.server.route.Route.Result;
import io.balsa.raft.Outcome;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.Reading;

/**
 * Holds one request for a read index. It completes with that index as a {@code KvReply.Int} once the replica may be
 * read with the consistency {@code reading}, or else with a refusal.
 */
final class ReadBarrier extends ReplicaCall implements ReadCompletion {
    final Reading reading;

    ReadBarrier(Reading reading) {
        this.reading = reading;
    }

    /** Offers this request to {@code replica} without waiting. A rejected offer completes it as refused. */
    void ask(Replica replica) {
        onOffered(replica.offerRead(reading, this));
    }

    @Override
    public boolean readsOnlyImmutableState() {
        return true;
    }

    @Override
    public void onReadable(long readIndex) {
        complete(new Result.Answered(new KvReply.Int(readIndex)));
    }

    @Override
    public void onNotReadable(Outcome.Reason reason, int leaderHint) {
        refuse(reason);
    }
}
