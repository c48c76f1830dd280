package io.balsa.raft.testkit.internal;

import java.lang.reflect.Field;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.VoteStore;

/**
 * Starts a group's counters just below a limit that takes years to reach. The founders get a snapshot with a high index
 * and term. Sequences always begin at 1 and have no setting, so reflection moves them before their first use.
 */
final class OldAge<R> implements SimWorkload<R> {
    enum Counter {
        INDEX, TERM, OWN_SEQUENCE, STREAM_SEQUENCE
    }

    private final SimWorld<R> world;
    private final Plan plan;
    private final RandomGenerator random;
    private final long limit;
    private final Consumer<Counter> onCrossed;
    private boolean stopped;

    /** Ages the founders' disks. The group must not have started. */
    OldAge(SimCluster<R> cluster, StateMachine<R> empty, long limit, Consumer<Counter> onCrossed) {
        this.limit = limit;
        this.onCrossed = onCrossed;
        world = cluster.world();
        plan = cluster.plan();
        random = world.newRandom();
        final LogEntry base = new LogEntry(limit - random.nextInt(1, 200), limit - random.nextInt(1, 4));
        final LogImage log = new LogImage();
        log.resetTo(base);
        for (final int id : plan.members()) {
            final SimDisk disk = world.nodes().get(id).disk();
            disk.putBack(new SimDisk.Copy(log, base.term(), VoteStore.NOBODY, 0, Storage.Standing.VOTER));
            disk.snapshots().save(base.index(), base.term(), empty.stateHash(), new TreeSet<>(plan.members()),
                empty.freeze().orElseThrow());
        }
        world.committed().onCommitted(plan.members().iterator().next(), log, base.index(), base.term());
    }

    @Override
    public void start() {
        for (final SimNode<R> node : world.nodes()) {
            node.process().ifPresent(process -> {
                final Object sessions = get(process.agent(), "parts", "sessions");
                age(Counter.OWN_SEQUENCE, get(sessions, "submissions", "ownSession"), "firstUnanswered",
                    "nextSequence");
                for (final Object stream : (List<?>) get(sessions, "streams", "running")) {
                    age(Counter.STREAM_SEQUENCE, stream, "firstUnanswered", "firstUnsent", "nextSequence");
                }
            });
        }
        if (!stopped) {
            world.schedule().after(plan.meanOfferNs(), this::start);
        }
    }

    private void age(Counter counter, Object session, String... sequences) {
        if ((long) get(session, "nextSequence") == 1) {
            final long first = limit - random.nextInt(1, 10);
            for (final String name : sequences) {
                set(session, name, first);
            }
        } else if ((long) get(session, "firstUnanswered") > limit) {
            onCrossed.accept(counter);
        }
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public void requireService(Supplier<List<SimNode<R>>> members) {
        // The other workloads check the service.
    }

    @Override
    public void onFirstApplied(SimNode<R> node, long index, long content) {
        if (index > limit) {
            onCrossed.accept(Counter.INDEX);
        }
        if (world.committed().get(index).term() > limit) {
            onCrossed.accept(Counter.TERM);
        }
    }

    private static Object get(Object root, String... path) {
        try {
            Object value = root;
            for (final String name : path) {
                value = field(value, name).get(value);
            }
            return value;
        } catch (ReflectiveOperationException renamed) {
            throw new LinkageError("correct the fields' names in OldAge", renamed);
        }
    }

    private static void set(Object owner, String name, long value) {
        try {
            field(owner, name).setLong(owner, value);
        } catch (ReflectiveOperationException renamed) {
            throw new LinkageError("correct the fields' names in OldAge", renamed);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        final Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
