package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.balsa.node.BalsaNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.StateHash;
import org.pcollections.TreePMap;

/**
 * Runs one member of {@link LastReleaseIT}, and answers each line of its input with one that begins with "=". It runs
 * on the last release too, so only {@link Paged} may use what that lacks.
 */
final class TallyProcess {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    record Add(String name, long amount) {}

    record Sum(long total, List<Long> latest) {
        static Sum after(Sum before, Add add) {
            return new Sum((before == null ? 0 : before.total()) + add.amount(), List.of(add.amount()));
        }
    }

    static final class Persistent implements TypedMachine<Add, Sum, TreePMap<String, Sum>> {
        private TreePMap<String, Sum> sums = TreePMap.empty();

        @Override
        public Sum apply(Add add) {
            sums = sums.plus(add.name(), Sum.after(sums.get(add.name()), add));
            return sums.get(add.name());
        }

        @Override
        public TreePMap<String, Sum> snapshot() {
            return sums;
        }

        @Override
        public void restore(TreePMap<String, Sum> state) {
            sums = state;
        }

        @Override
        public long stateHash() {
            return 1 + sums.entrySet().stream()
                .mapToLong(entry -> StateHash.of(StateHash.of(entry.getKey()), entry.getValue().total())).sum();
        }
    }

    static final class Paged implements TypedMachine<Add, Sum, FrozenMap<String, Sum>> {
        private final StateMap<String, Sum> sums = StateMap.of(String.class, Sum.class);

        @Override
        public Sum apply(Add add) {
            return sums.compute(add.name(), (name, before) -> Sum.after(before, add));
        }

        @Override
        public FrozenMap<String, Sum> snapshot() {
            return sums.freeze();
        }

        @Override
        public void restore(FrozenMap<String, Sum> state) {
            sums.restore(state);
        }

        @Override
        public long stateHash() {
            return sums.hash();
        }

        @Override
        public int stateHashVersion() {
            return 1;
        }
    }

    private TallyProcess() {
    }

    /** Takes the id, the directory, the first of six ports, and whether the member founds the group. */
    public static void main(String[] arguments) throws IOException {
        final Map<Integer, String> addresses = new TreeMap<>();
        for (int id = 0; id < 3; id++) {
            addresses.put(id, "127.0.0.1:" + (Integer.parseInt(arguments[2]) + 2 * id));
        }
        final BalsaNode member = BalsaNode.of(Integer.parseInt(arguments[0]), addresses, Path.of(arguments[1]))
            .cluster("tally").bootstrap(Boolean.parseBoolean(arguments[3]))
            .raft(raft -> raft.keepLogBytes(0).stateHashEvery(8));
        final TypedMachine<Add, Sum, ? extends Map<String, Sum>> machine =
            Boolean.getBoolean("paged") ? new Paged() : new Persistent();
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (TypedNode<Add, Sum> node = TypedNode.start(member, machine)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                System.out.println("=" + answer(line.split(" ", -1), node, machine));
            }
        }
    }

    private static Object answer(String[] words, TypedNode<Add, Sum> node, TypedMachine<Add, Sum, ?> machine) {
        final RaftStatus status = node.raft().status();
        return switch (words[0]) {
            case "add" -> node.submit(new Add(words[1], Long.parseLong(words[2])), TIMEOUT).orElseThrow();
            case "all" -> node.read(machine::snapshot, TIMEOUT);
            case "snapshot" -> node.raft().takeSnapshot().join();
            case "origin" -> TypedNode.class.getProtectionDomain().getCodeSource().getLocation();
            case "first" -> status.snapshots().firstIndex();
            case "last" -> status.lastIndex();
            case "agreed" -> status.stateCheck().agreedIndex();
            case "installed" -> status.snapshots().installed();
            default -> throw new IllegalArgumentException("no request is called " + words[0]);
        };
    }
}
