package io.balsa.benchmarks.rig.scenarios.overload;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import io.balsa.aeron.ClientKey;
import io.balsa.client.BalsaClient;
import io.balsa.client.Query;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;

/** Opens the remote clients of a {@link SlowGroup}, and closes them together. */
final class RemoteCallers implements AutoCloseable {
    private final BalsaClient.Builder builder;
    private final Codec<Long> calls;
    private final Query<Long, Long> work;
    private final List<BalsaClient> clients = new CopyOnWriteArrayList<>();

    RemoteCallers(List<String> addresses, Optional<ClientKey> key, int callBytes) {
        final BalsaClient.Builder keyless = BalsaClient.of(addresses).cluster(SlowGroup.NAME);
        builder = key.map(keyless::key).orElse(keyless);
        calls = SlowGroup.callsOf(callBytes);
        work = SlowGroup.queryOf(calls);
    }

    /** Returns a remote way in, with so many clients of its own. */
    Entrance entrance(Way way, int clientCount) {
        final List<BalsaClient> own = open(clientCount);
        if (way == Way.QUERY) {
            return (number, callNs, timeout) -> SlowGroup.pick(own, number)
                .queryAsync(work, callNs, Reading.LEADER, timeout)
                .handle((answer, thrown) -> thrown == null ? Entrance.Ending.ANSWERED : Entrance.Ending.of(thrown));
        }
        final List<CommandStream<Long, Long>> streams =
            own.stream().map(client -> client.stream(calls, Codec.LONG, SlowGroup.TIMEOUT)).toList();
        return (number, callNs, timeout) -> SlowGroup.pick(streams, number).submitAsync(callNs, timeout)
            .thenApply(Entrance.Ending::of);
    }

    /** Opens clients that have reached the group. */
    List<BalsaClient> open(int count) {
        final List<BalsaClient> opened = new ArrayList<>();
        while (opened.size() < count) {
            opened.add(builder.open());
            clients.add(opened.getLast());
            opened.getLast().query(work, 0L, Reading.LEADER, SlowGroup.TIMEOUT);
        }
        return opened;
    }

    /** Closes the clients side by side, since each may wait for what it has under way. */
    @Override
    public void close() {
        clients.stream().map(client -> CompletableFuture.runAsync(client::close, Thread::startVirtualThread)).toList()
            .forEach(CompletableFuture::join);
    }
}
