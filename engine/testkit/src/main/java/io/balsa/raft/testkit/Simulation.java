package io.balsa.raft.testkit;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.checks.JvmAccess;
import io.balsa.raft.testkit.checks.Violation;

/**
 * What to simulate: your state machine under your commands. {@link #run} plays one seed and throws
 * {@link io.balsa.raft.testkit.checks.Violation} when anything was broken, with the URL of its page and
 * the command that replays it.
 *
 * <pre>{@code
 * Simulation.of(Bank::new, Bank::randomTransfer).run(42);
 * }</pre>
 *
 * @param machine    makes the state machine of a starting process; when it has a {@link StateMachine#stateHash} the
 *                   states are compared after every command, otherwise only the replies are (by equals)
 * @param groupSizes one of them is drawn for each seed
 * @param durability when an entry counts; under {@link Durability#MEMORY_QUORUM} no more than a minority of the servers
 *                   ever lacks what it may have acknowledged
 * @param replay     how to tell a person to play a seed again
 * @param newcomers  so many servers more than the group is founded with; where there are any, its members change all
 *                   the time
 * @param readings   whether clients read by each {@link io.balsa.raft.Reading}, wherever they are; else at the leader
 * @param replies    present where clients also submit in sessions, at any server
 * @param features   what further clients use
 * @param <R>        the state machine's result
 */
public record Simulation<R>(Supplier<? extends StateMachine<R>> machine, Commands commands, List<Integer> groupSizes,
                            Durability durability, LongFunction<String> replay, int newcomers,
                            boolean readings, Optional<Codec<R>> replies, Set<Feature> features) {
    /** What further clients use, each with its checks. Later versions add constants. */
    public enum Feature {
        /** Ordered commands, at members and from outside: what is applied is a prefix of each stream. */
        STREAMS,
        /** Consumers of the feed, whose batches must equal the calls of the state machines. */
        FEED,
        /** Leases and priorities, with half of the reads by lease: see {@link Simulation#withLeases}. */
        LEASES,
        /**
         * A machine that lives in memory runs as one that is {@link io.balsa.raft.spi.OnDisk}: each checkpoint stores
         * what its view writes on a disk of its own, which loses unforced checkpoints, fails, and may be wiped alone.
         */
        STATE_ON_DISK,
        /** Followers are asked for snapshots, and a view takes up to twelve election timeouts to write. */
        SLOW_VIEWS,
        /**
         * Slow calls of the machine without a gap, large replies, and more callers than the group can serve. Checks
         * that each part gets its turn, the work for each request, and the bytes held. Needs {@link #STREAMS}.
         */
        OVERLOAD
    }

    public Simulation {
        JvmAccess.require();
        groupSizes = List.copyOf(groupSizes);
        features = Set.copyOf(features);
        if (features.contains(Feature.STREAMS) && replies.isEmpty()) {
            throw new IllegalArgumentException("features: streams need sessions; call withSessions first");
        }
        if (features.contains(Feature.OVERLOAD) && !features.contains(Feature.STREAMS)) {
            throw new IllegalArgumentException("features: overload needs streams; add Feature.STREAMS");
        }
    }

    /** Without further features. */
    public Simulation(Supplier<? extends StateMachine<R>> machine, Commands commands, List<Integer> groupSizes,
                      Durability durability, LongFunction<String> replay, int newcomers, boolean readings,
                      Optional<Codec<R>> replies) {
        this(machine, commands, groupSizes, durability, replay, newcomers, readings, replies, Set.of());
    }

    /** Of a group whose members stay the same. */
    public Simulation(Supplier<? extends StateMachine<R>> machine, Commands commands, List<Integer> groupSizes,
                      Durability durability, LongFunction<String> replay) {
        this(machine, commands, groupSizes, durability, replay, 0, false, Optional.empty());
    }

    public static <R> Simulation<R> of(Supplier<? extends StateMachine<R>> machine, Commands commands) {
        return new Simulation<>(machine, commands, List.of(1, 3, 3, 3, 3, 5, 5, 5, 7), Durability.FORCED,
            seed -> "seed " + seed);
    }

    /** The simulator's own state machine. */
    public static Simulation<Long> ofRegisters() {
        return of(Registers::new, Registers::command);
    }

    public Simulation<R> withGroupSizes(Integer... sizes) {
        return new Simulation<>(machine, commands, List.of(sizes), durability, replay, newcomers, readings, replies,
            features);
    }

    public Simulation<R> withDurability(Durability whenEntriesCount) {
        return new Simulation<>(machine, commands, groupSizes, whenEntriesCount, replay, newcomers, readings, replies,
            features);
    }

    public Simulation<R> withNewcomers(int servers) {
        return new Simulation<>(machine, commands, groupSizes, durability, replay, servers, readings, replies,
            features);
    }

    /** Clients read at any server, and ask for as new a state as each {@link io.balsa.raft.Reading} promises. */
    public Simulation<R> withReadings() {
        return new Simulation<>(machine, commands, groupSizes, durability, replay, newcomers, true, replies, features);
    }

    /**
     * Gives the machine sessions, as {@link io.balsa.raft.ExactlyOnce} does. Clients also submit at any server and
     * repeat commands at others; each must be applied once at most, and answered with its own reply.
     */
    public Simulation<R> withSessions(Codec<R> codec) {
        return new Simulation<>(machine, commands, groupSizes, durability, replay, newcomers, readings,
            Optional.of(codec), features);
    }

    /**
     * Changes the group's lease and priorities now and then, and has clients read by lease. Clocks differ in rate by up
     * to 10 %, and processes also pause within a cycle.
     */
    public Simulation<R> withLeases() {
        return with(Feature.LEASES);
    }

    /** Adds the clients and checks of these features. */
    public Simulation<R> with(Feature... more) {
        return new Simulation<>(machine, commands, groupSizes, durability, replay, newcomers, readings, replies,
            Stream.concat(features.stream(), Stream.of(more)).collect(Collectors.toSet()));
    }

    public Simulation<R> withReplay(LongFunction<String> command) {
        return new Simulation<>(machine, commands, groupSizes, durability, command, newcomers, readings, replies,
            features);
    }

    /** Plays one seed: faults first, then a healthy world in which the group must recover. */
    public SimReport run(long seed) {
        try {
            return new SimCluster<>(this, seed, false).run();
        } catch (Violation broken) {
            throw new Violation(broken.getMessage() + "\n" + record(seed).publishAfterFailure(), broken);
        }
    }

    /**
     * Runs a seed without the {@link SimLink} that it may draw, and writes no page. For a seed that found a fault in a
     * version that drew no links.
     */
    public SimReport runWithoutLink(long seed) {
        return new SimCluster<>(this, seed, false, false).run();
    }

    /** Plays one seed again and tells its last events, whether it holds or not. */
    public String transcriptOf(long seed) {
        return record(seed).transcript();
    }

    /** Plays one seed with recording, whether it holds or not. It is the same run as that of {@link #run}. */
    public Replay record(long seed) {
        final SimCluster<R> cluster = new SimCluster<>(this, seed, true);
        final WorldRecorder recorder = cluster.world().recorder().orElseThrow();
        final String about = "replay: " + replay.apply(seed) + "\n\n" + cluster.plan();
        final SimReport report;
        try {
            report = cluster.run();
        } catch (AssertionError | RuntimeException broken) {
            final Throwable cause = cluster.world().firstOf(Objects.requireNonNullElse(broken.getCause(), broken));
            return new Replay(Optional.empty(), cluster.transcript() + "\n" + broken,
                recorder.page("seed " + seed, about, Optional.of(cause)));
        }
        return new Replay(Optional.of(report), report + "\n" + cluster.transcript(),
            recorder.page("seed " + seed, about, Optional.empty()));
    }
}
