package io.balsa.typed;

import java.nio.file.Path;
import java.time.Duration;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

import io.balsa.harness.Poll;
import io.balsa.mmap.MmapConfig;
import io.balsa.node.BalsaNode;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.typed.Hosts.Member;

/** Runs a group over UDP whose oldest member is replaced again and again. A recorder runs it with 1.2.0. */
final class RenewedGroup implements AutoCloseable {
    final NavigableMap<Integer, Member> members = new TreeMap<>();

    private final NavigableMap<Integer, String> addresses = new TreeMap<>();
    private final Path dir;
    private final Path buffers;

    /** Starts the members {@code first} to {@code last}, at new addresses. They found the group if the first is 0. */
    RenewedGroup(Path dir, Path buffers, int first, int last) {
        this.dir = dir;
        this.buffers = buffers;
        for (int id = first; id <= last; id++) {
            addresses.put(id, Hosts.newAddress());
        }
        addresses.keySet().forEach(id -> start(id, node -> node.bootstrap(first == 0)));
    }

    private void start(int id, UnaryOperator<BalsaNode> options) {
        members.put(id, Member.of(options.apply(BalsaNode.of(id, addresses, dir.resolve(Integer.toString(id)))
            .cluster("renewed").log(new MmapConfig(1 << 20, 1 << 20)).network(udp -> udp.directoryBase(buffers))
            .raft(raft -> Hosts.quick(raft.maxCommandBytes(1 << 10))))));
    }

    void startNewcomer() {
        final int id = addresses.lastKey() + 1;
        addresses.put(id, Hosts.newAddress());
        start(id, node -> node.joining(true));
    }

    /** Asks the member {@code at} to replace the oldest one by the newest, and returns whether that is done. */
    boolean askForReplacement(int at) {
        final Change change = Change.replace(members.firstKey(), members.lastKey(), addresses.lastEntry().getValue());
        return members.get(at).node().raft().change(change, Duration.ofSeconds(5)) instanceof ChangeOutcome.Done;
    }

    /** Replaces the oldest member by the newest, closes it, and returns the sum after one more command. */
    long replaceOldest() {
        // An election leaves the outcome unknown, and the caller then repeats the change.
        Poll.await("the replacement is done", () -> askForReplacement(members.lastKey() - 1));
        addresses.pollFirstEntry();
        members.pollFirstEntry().getValue().node().close();
        return members.lastEntry().getValue().addOne();
    }

    @Override
    public void close() {
        members.values().forEach(member -> member.node().close());
    }
}
