package io.balsa.typed;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.balsa.node.BalsaNode;
import io.balsa.raft.RaftStatus;

/**
 * Runs one member of {@link LastReleaseIT}, and answers each line of its input with one that begins with "=". It runs
 * on the last release too, so it uses only what that has.
 */
final class TallyProcess {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    record Add(String name, long amount) {}

    record Sum(long total, List<Long> latest) {
        static Sum after(Sum before, Add add) {
            return new Sum((before == null ? 0 : before.total()) + add.amount(), List.of(add.amount()));
        }
    }

    /** Says whether a member has a state hash. A faulty one has none, and stores wrong sums. */
    enum Kind {
        HASHED, UNHASHED, FAULTY
    }

    static final class Tally implements TypedMachine<Add, Sum, FrozenMap<String, Sum>> {
        private final StateMap<String, Sum> sums = StateMap.of(String.class, Sum.class);
        private final Kind kind;

        Tally(Kind kind) {
            this.kind = kind;
        }

        @Override
        public Sum apply(Add add) {
            final Add counted = kind == Kind.FAULTY ? new Add(add.name(), add.amount() + 1) : add;
            return sums.compute(add.name(), (name, before) -> Sum.after(before, counted));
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
            return kind == Kind.HASHED ? sums.hash() : TypedMachine.super.stateHash();
        }
    }

    private TallyProcess() {
    }

    /** Takes the id, the directory, the first of six ports, whether the member founds the group, and its kind. */
    public static void main(String[] arguments) throws IOException {
        final Map<Integer, String> addresses = new TreeMap<>();
        for (int id = 0; id < 3; id++) {
            addresses.put(id, "127.0.0.1:" + (Integer.parseInt(arguments[2]) + 2 * id));
        }
        final BalsaNode member = BalsaNode.of(Integer.parseInt(arguments[0]), addresses, Path.of(arguments[1]))
            .cluster("tally").bootstrap(Boolean.parseBoolean(arguments[3]))
            .raft(raft -> raft.keepLogBytes(0).stateHashEvery(8));
        final Tally machine = new Tally(Kind.valueOf(arguments[4]));
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try (TypedNode<Add, Sum> node = TypedNode.start(member, machine)) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                System.out.println("=" + answer(line.split(" ", -1), node, machine));
            }
        }
    }

    private static Object answer(String[] words, TypedNode<Add, Sum> node, Tally machine) {
        final RaftStatus status = node.raft().status();
        return switch (words[0]) {
            case "add" -> node.submit(new Add(words[1], Long.parseLong(words[2])), TIMEOUT).orElseThrow();
            case "all" -> node.read(machine::snapshot, TIMEOUT);
            case "snapshot" -> node.raft().takeSnapshot().join();
            case "origin" -> TypedNode.class.getProtectionDomain().getCodeSource().getLocation();
            case "first" -> status.snapshots().firstIndex();
            case "last" -> status.lastIndex();
            case "agreed" -> status.stateCheck().agreedIndex();
            case "ended" -> node.raft().ended().getNow(Optional.empty()).orElse("");
            case "installed" -> status.snapshots().installed();
            default -> throw new IllegalArgumentException("no request is called " + words[0]);
        };
    }
}
