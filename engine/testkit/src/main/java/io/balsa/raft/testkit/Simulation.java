package io.balsa.raft.testkit;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.raft.shared.StoredValues;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.CommandTooLong;
import io.balsa.raft.testkit.internal.RecodedReplies;
import io.balsa.raft.testkit.internal.SimCluster;
import io.balsa.raft.testkit.internal.WorldRecorder;
import io.balsa.raft.testkit.internal.checks.JvmAccess;

/**
 * Simulates a group that runs your state machine under your commands and random faults. {@link #run} plays one seed. If
 * a check fails, it throws a {@link io.balsa.raft.testkit.checks.Violation} with the URL of the run's page and the
 * command that replays it.
 *
 * <pre>{@code
 * Simulation.of(Bank::new, Bank::randomTransfer).run(42);
 * }</pre>
 *
 * @param machine    makes the state machine of a starting process. Replies are compared by equals, and states by their
 *                   {@link StateMachine#stateHash} or, without one, by their views
 * @param groupSizes the numbers of founders, of which each seed draws one
 * @param durability when an entry counts; under {@link Durability#MEMORY_QUORUM} no more than a minority of the servers
 *                   ever lacks what it may have acknowledged
 * @param replay     gives the command that replays a seed, for the message of a failure
 * @param newcomers  the number of servers beyond the founders; if there are any, the group's members change all
 *                   the time
 * @param readings   whether clients draw a {@link io.balsa.raft.Reading} for each read; else only leaders serve reads
 * @param replies    the codec of replies, present if clients also submit in sessions, at any server
 * @param features   the optional parts that the simulation includes
 * @param earlierReleases make the machines from which the group is {@linkplain #withUpgradeFrom(Supplier) upgraded},
 *                   oldest first
 * @param <R>        the state machine's result
 */
public record Simulation<R>(Supplier<? extends StateMachine<R>> machine, Commands commands, List<Integer> groupSizes,
                            Durability durability, LongFunction<String> replay, int newcomers,
                            boolean readings, Optional<Codec<R>> replies, Set<Feature> features,
                            List<Supplier<? extends StateMachine<R>>> earlierReleases) {
    /** Names an optional part of a simulation, with its own load and checks. Later versions add constants. */
    public enum Feature {
        /** Ordered commands, at members and from outside: what is applied is a prefix of each stream. */
        STREAMS,
        /** Consumers of the feed, whose batches must equal the calls of the state machines. */
        FEED,
        /**
         * Changes the group's lease and priorities now and then, and makes half of the reads by lease. Clocks differ in
         * rate by up to 10 %, and processes also pause within a cycle.
         */
        LEASES,
        /**
         * Runs an in-memory machine as an {@link io.balsa.raft.spi.OnDisk} one. Each checkpoint stores the machine's
         * view on a separate disk, which loses unforced checkpoints, fails, and may be wiped while the log survives.
         */
        STATE_ON_DISK,
        /** Followers are asked for snapshots, and a view takes up to twelve election timeouts to write. */
        SLOW_VIEWS,
        /**
         * Adds back-to-back slow calls of the machine, large replies, and more callers than the group can serve. Checks
         * that no part of a member starves, and that the work for each request and the bytes held stay bounded. Needs
         * {@link #STREAMS}.
         */
        OVERLOAD
    }

    public Simulation {
        JvmAccess.require();
        groupSizes = List.copyOf(groupSizes);
        features = Set.copyOf(features);
        earlierReleases = List.copyOf(earlierReleases);
        if (features.contains(Feature.STREAMS) && replies.isEmpty()) {
            throw new IllegalArgumentException("features: streams need sessions; call withSessions first");
        }
        if (features.contains(Feature.OVERLOAD) && !features.contains(Feature.STREAMS)) {
            throw new IllegalArgumentException("features: overload needs streams; add Feature.STREAMS");
        }
    }

    public static <R> Simulation<R> of(Supplier<? extends StateMachine<R>> machine, Commands commands) {
        return new Simulation<>(machine, commands, List.of(1, 3, 3, 3, 3, 5, 5, 5, 7), Durability.FORCED,
            seed -> "seed " + seed, 0, false, Optional.empty(), Set.of(), List.of());
    }

    public Simulation<R> withGroupSizes(Integer... sizes) {
        return new Simulation<>(machine, commands, List.of(sizes), durability, replay, newcomers, readings, replies,
            features, earlierReleases);
    }

    public Simulation<R> withDurability(Durability whenEntriesCount) {
        return new Simulation<>(machine, commands, groupSizes, whenEntriesCount, replay, newcomers, readings, replies,
            features, earlierReleases);
    }

    public Simulation<R> withNewcomers(int servers) {
        return new Simulation<>(machine, commands, groupSizes, durability, replay, servers, readings, replies,
            features, earlierReleases);
    }

    /** Lets clients read at any server with a random {@link io.balsa.raft.Reading}, whose guarantee is checked. */
    public Simulation<R> withReadings() {
        return new Simulation<>(machine, commands, groupSizes, durability, replay, newcomers, true, replies, features,
            earlierReleases);
    }

    /**
     * Gives the machine sessions, as {@link io.balsa.raft.ExactlyOnce} does. Clients also submit at any server and
     * repeat commands at others; each must be applied once at most, and answered with its own reply.
     */
    public Simulation<R> withSessions(Codec<R> codec) {
        return new Simulation<>(machine, commands, groupSizes, durability, replay, newcomers, readings,
            Optional.of(codec), features, earlierReleases);
    }

    /** Adds the clients and checks of these features. */
    public Simulation<R> with(Feature... more) {
        return new Simulation<>(machine, commands, groupSizes, durability, replay, newcomers, readings, replies,
            Stream.concat(features.stream(), Stream.of(more)).collect(Collectors.toSet()), earlierReleases);
    }

    /**
     * Begins with the release before this one, and upgrades the group under the faults. The servers are rolled forward,
     * back and forward again, and then the group is raised to the {@linkplain io.balsa.raft.spi.Versioned version} of
     * the newer release. Until then both releases must give equal replies and store equal states, so a change without a
     * new version fails. Call it again to add a still older release.
     *
     * <p>Write the commands for the newest release: the clients draw again where the group lacks a command's version.
     * The replies of two typed machines are compared through their encodings; others must have the same classes.
     */
    public Simulation<R> withUpgradeFrom(Supplier<? extends StateMachine<?>> oldMachine) {
        final Optional<StoredValues> newest = StoredValues.of(machine.get());
        return withEarlier(() -> RecodedReplies.of(oldMachine.get(), newest),
            () -> RecodedReplies.of(machine.get(), newest));
    }

    /**
     * Begins with a release whose replies have other classes, as {@link #withUpgradeFrom(Supplier)} does. Each of its
     * replies is encoded by {@code oldReplies}, and decoded by {@code newReplies} for the comparison. The newest
     * release's replies pass through {@code newReplies} in both directions.
     */
    public <O> Simulation<R> withUpgradeFrom(Supplier<? extends StateMachine<O>> oldMachine, Codec<O> oldReplies,
                                             Codec<R> newReplies) {
        return withEarlier(() -> RecodedReplies.of(oldMachine.get(), oldReplies, newReplies),
            () -> RecodedReplies.of(machine.get(), newReplies, newReplies));
    }

    private Simulation<R> withEarlier(Supplier<? extends StateMachine<R>> release,
                                      Supplier<? extends StateMachine<R>> newest) {
        return new Simulation<>(newest, commands, groupSizes, durability, replay, newcomers, readings, replies,
            features, Stream.concat(Stream.of(release), earlierReleases.stream()).toList());
    }

    public Simulation<R> withReplay(LongFunction<String> command) {
        return new Simulation<>(machine, commands, groupSizes, durability, command, newcomers, readings, replies,
            features, earlierReleases);
    }

    /** Plays one seed: faults first, then a healthy world in which the group must recover. */
    public SimReport run(long seed) {
        try {
            return SimCluster.playFitting(this, seed, false, SimCluster::run);
        } catch (Violation broken) {
            throw new Violation(broken.getMessage() + "\n" + record(seed).publishAfterFailure(), broken);
        }
    }

    /** Plays and records one seed, whether it passes or fails. The run is the same as that of {@link #run}. */
    public Replay record(long seed) {
        return SimCluster.playFitting(this, seed, true, cluster -> record(seed, cluster));
    }

    private Replay record(long seed, SimCluster<R> cluster) {
        final WorldRecorder recorder = cluster.world().recorder().orElseThrow();
        final String about = "replay: " + replay.apply(seed) + "\n\n" + cluster.plan();
        final SimReport report;
        try {
            report = cluster.run();
        } catch (CommandTooLong tooLong) {
            throw tooLong;
        } catch (AssertionError | RuntimeException broken) {
            final Throwable cause = cluster.world().firstOf(Objects.requireNonNullElse(broken.getCause(), broken));
            return new Replay(Optional.empty(), cluster.transcript() + "\n" + broken,
                recorder.page("seed " + seed, about, Optional.of(cause)));
        }
        return new Replay(Optional.of(report), report + "\n" + cluster.transcript(),
            recorder.page("seed " + seed, about, Optional.empty()));
    }
}
