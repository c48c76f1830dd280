package io.balsa.typed;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

import io.balsa.aeron.ClusterKey;
import io.balsa.harness.Poll;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.testkit.FreePorts;

/** Runs hosts 0 to 2 in this process, over UDP with a key and on real files. */
final class Hosts implements AutoCloseable {
    static final Duration TIMEOUT = Poll.PATIENCE;

    final Map<Integer, String> addresses = newAddresses();

    private final Path dir;
    private final ClusterKey key = ClusterKey.generate();
    private final Map<Integer, BalsaHost> open = new TreeMap<>();

    record Add(long amount, String padding) {
        static final Add ONE = new Add(1, "");
    }

    /** Keeps a sum, and shows each amount to the test first. */
    static final class Counter implements TypedMachine<Add, Long, Long> {
        volatile LongConsumer before = amount -> {};
        long sum;

        @Override
        public Long apply(Add add) {
            before.accept(add.amount());
            sum += add.amount();
            return sum;
        }

        @Override
        public Long snapshot() {
            return sum;
        }

        @Override
        public void restore(Long state) {
            sum = state;
        }
    }

    record Member(TypedNode<Add, Long> node, Counter counter) {
        static Member of(BalsaNode description) {
            final Counter counter = new Counter();
            return new Member(TypedNode.start(description, counter), counter);
        }

        long addOne() {
            return node.submit(Add.ONE, TIMEOUT).orElseThrow();
        }

        long sum() {
            return node.read(() -> counter.sum, TIMEOUT);
        }

        boolean leads() {
            return node.raft().leadership().leads();
        }
    }

    Hosts(Path dir) {
        this.dir = dir;
    }

    static String newAddress() {
        return "127.0.0.1:" + FreePorts.neighbours(2);
    }

    static Map<Integer, String> newAddresses() {
        return new TreeMap<>(Map.of(0, newAddress(), 1, newAddress(), 2, newAddress()));
    }

    /** Returns this host, which it opens with the present addresses if it is closed. */
    BalsaHost host(int id) {
        return open.computeIfAbsent(id, any -> BalsaHost.of(id, addresses, dirOf(id)).clusterKey(key).open());
    }

    Path dirOf(int id) {
        return dir.resolve("host-" + id);
    }

    /** Shortens the first election. */
    static void quick(RaftConfig.Builder raft) {
        raft.electionTimeout(Duration.ofMillis(400)).heartbeatInterval(Duration.ofMillis(50));
    }

    List<Member> found(String group) {
        return found(group, Hosts::quick);
    }

    List<Member> found(String group, Consumer<RaftConfig.Builder> timeouts) {
        return Stream.of(0, 1, 2).map(id -> Member.of(host(id).group(group).bootstrap(true).raft(timeouts)))
            .toList();
    }

    void close(int id) {
        open.remove(id).close();
    }

    @Override
    public void close() {
        List.copyOf(open.keySet()).forEach(this::close);
    }
}
