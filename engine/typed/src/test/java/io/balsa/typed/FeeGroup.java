package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Levels;
import io.balsa.typed.Fees.Program;
import io.balsa.typed.Sum.Add;
import io.balsa.typed.Sum.Commit;

/** Runs a group of {@link Fees} on real directories. Its members are hosted, since they then restart quickly. */
final class FeeGroup implements AutoCloseable {
    /** Says where a restarted member finds its state. Except with {@code LOG}, the log gets compacted. */
    enum Kept {
        LOG, SNAPSHOT, DISK
    }

    private static final Duration ATTEMPT = Duration.ofMillis(100);

    private final List<BalsaHost> hosts;
    private final Path root;
    private final String name;
    private final Kept kept;
    private final Set<Integer> founders;
    private final Map<Integer, TypedNode<Add, Long>> running = new TreeMap<>();
    private final Map<Integer, Fees<?>> machines = new TreeMap<>();
    private final Map<Integer, AtomicReference<Commit>> databases = new TreeMap<>();
    private Function<Program, Fees.InMemory> inMemory = Fees.InMemory::new;

    /** Each host has its directory in {@code root}, under its id. */
    FeeGroup(List<BalsaHost> hosts, Path root, String name, Kept kept, Set<Integer> founders) {
        this.hosts = hosts;
        this.root = root;
        this.name = name;
        this.kept = kept;
        this.founders = founders;
    }

    Path directory(int id) {
        return root.resolve(Integer.toString(id)).resolve(name);
    }

    AtomicReference<Commit> database(int id) {
        return databases.computeIfAbsent(id, absent -> new AtomicReference<>(Commit.EMPTY));
    }

    /** Sets the kind of machine that later starts use for a state in memory. */
    void use(Function<Program, Fees.InMemory> kind) {
        inMemory = kind;
    }

    /** Returns a new machine, which uses {@code database} if the state is on disk. */
    Fees<?> machine(Program program, AtomicReference<Commit> database) {
        return kept == Kept.DISK ? new Fees.InDatabase(program, database) : inMemory.apply(program);
    }

    BalsaNode member(int id) {
        return member(id, raft -> {});
    }

    BalsaNode member(int id, Consumer<RaftConfig.Builder> change) {
        return hosts.get(id).group(name, founders).raft(raft -> change.accept(raft
            .electionTimeout(Duration.ofMillis(150)).heartbeatInterval(Duration.ofMillis(15))
            .stateHashEvery(8).keepLogBytes(0).snapshotEveryBytes(kept == Kept.DISK ? 200 : 0)));
    }

    /** Starts a member, after it has stopped the one that runs under this id. */
    void start(int id, BalsaNode member, Program program) {
        stop(id);
        final Fees<?> machine = machine(program, database(id));
        running.put(id, TypedNode.start(member, machine));
        machines.put(id, machine);
    }

    void start(int id, Program program) {
        start(id, member(id), program);
    }

    void stop(int id) {
        final TypedNode<Add, Long> node = running.remove(id);
        if (node != null) {
            node.raft().close();
        }
    }

    /** Stops a member, and returns the place that its directory has moved to. */
    Path moveAside(int id) throws IOException {
        stop(id);
        return Files.move(directory(id), Files.createTempDirectory(root, "aside").resolve(name));
    }

    /** Returns a copy of a stopped member's directory. */
    Path copy(int id) throws IOException {
        final Path copy = Files.createTempDirectory(root, "copy").resolve(name);
        try (Stream<Path> files = Files.walk(directory(id))) {
            for (final Path file : files.toList()) {
                Files.copy(file, copy.resolve(directory(id).relativize(file)));
            }
        }
        return copy;
    }

    /** Deletes the snapshots of a stopped member, but for so many of the oldest. */
    void deleteSnapshots(int id, int oldestKept) throws IOException {
        try (Stream<Path> files = Files.walk(directory(id))) {
            for (final Path file : files.filter(any -> any.toString().endsWith(".snapshot")).sorted().skip(oldestKept)
                .toList()) {
                Files.delete(file);
            }
        }
    }

    RaftNode<Long> node(int id) {
        return running.get(id).raft();
    }

    RaftStatus status(int id) {
        return node(id).status();
    }

    void awaitAll(String event, IntPredicate condition) {
        new Poll(Duration.ofMillis(2), this::toString).until(() -> all(condition), PATIENCE, event + " did not happen");
    }

    private boolean all(IntPredicate condition) {
        return running.keySet().stream().allMatch(condition::test);
    }

    /** Submits commands that leave the state as it is, until all running members meet the condition. */
    void workUntil(String event, IntPredicate condition) {
        new Poll(Duration.ofMillis(1), this::toString).until(() -> {
            if (all(condition)) {
                return true;
            }
            running.get(0).submit(new Add(0), ATTEMPT);
            return false;
        }, PATIENCE, event + " did not happen");
    }

    /** Waits for the rise and for the stored first states, which a linearizable read follows. */
    void awaitFounding() {
        awaitAll("the founding", id -> node(id).leadership().level() >= Levels.HASH_VERSIONS);
        running.keySet().forEach(this::read);
    }

    /** Lets all running members apply an amount. A check may come between that and the reply. */
    void charge(long amount) {
        final long before = machines.get(0).total;
        final CompletableFuture<SubmitOutcome<Long>> unused = running.get(0).submitAsync(new Add(amount), PATIENCE);
        awaitAll("the charge", id -> machines.get(id).total > before);
    }

    /** Moves the clock of a {@link Fees.WithTimer} on, and waits until all running members have charged the day. */
    void passDay(AtomicLong clock) {
        final long before = machines.get(0).total;
        clock.addAndGet(Fees.WithTimer.DAY_MILLIS);
        awaitAll("the timer", id -> machines.get(id).total > before);
    }

    /** Lets a member whose program shares its state write a snapshot, while {@code charge} changes that state. */
    void storeDuring(int id, Runnable charge) {
        // A member that has applied nothing since its last snapshot writes none.
        Poll.await("a reply", () -> running.get(id).submit(new Add(0), PATIENCE) instanceof SubmitOutcome.Applied);
        final CompletableFuture<Void> writing = new CompletableFuture<>();
        final CompletableFuture<Void> charged = new CompletableFuture<>();
        machines.get(id).beforeWrite.set(() -> {
            writing.complete(null);
            charged.join();
        });
        final CompletableFuture<Long> written = node(id).takeSnapshot();
        try {
            Poll.await("the snapshot's write", writing::isDone);
            charge.run();
        } finally {
            charged.complete(null);
        }
        written.join();
    }

    /** Takes a snapshot at all running members, if the state is kept in one. */
    void store() {
        running.keySet().forEach(this::store);
    }

    private void store(int id) {
        if (kept == Kept.SNAPSHOT) {
            node(id).takeSnapshot().join();
        }
    }

    /** Removes all present entries from the logs of the running members, unless the state is kept in the log. */
    void compact() {
        // One index serves all, since a leader holds the later entries for a member that is down.
        final long last = running.keySet().stream().mapToLong(id -> status(id).lastIndex()).max().orElseThrow();
        running.keySet().forEach(id -> compact(id, last));
    }

    void compact(int id) {
        compact(id, status(id).lastIndex());
    }

    private void compact(int id, long last) {
        if (kept != Kept.LOG) {
            workUntil("the compaction", any -> {
                store(id);
                return status(id).snapshots().firstIndex() > last + 1;
            });
        }
    }

    /** Returns the message with which member 0 refuses, once all running members do. */
    String awaitRefusal() {
        workUntil("the refusal", id -> status(id).stateCheck().mismatch().isPresent());
        return status(0).stateCheck().mismatch().orElseThrow();
    }

    /** Returns the message with which a member stops by itself. */
    String awaitStop(int id) {
        workUntil("the stop of member " + id, any -> status(id).failure().isPresent());
        final String why = status(id).failure().orElseThrow();
        stop(id);
        return why;
    }

    /** Asserts that all running members take commands, and read this total. */
    void assertServes(long total) {
        running.forEach((id, node) -> {
            Poll.await("a reply", () -> node.submit(new Add(0), PATIENCE) instanceof SubmitOutcome.Applied);
            assertEquals(total, read(id), "at member " + id);
        });
    }

    /** Returns the total that a member serves. */
    long read(int id) {
        final Fees<?> machine = machines.get(id);
        return running.get(id).read(() -> machine.total, PATIENCE);
    }

    /** Asserts that all running members vote, pass a new check, and serve this total. */
    void assertAgrees(long total) {
        final long last = status(0).lastIndex();
        workUntil("an agreement", id -> status(id).voter() && status(id).stateCheck().agreedIndex() > last);
        assertServes(total);
    }

    @Override
    public String toString() {
        return running.keySet().stream().map(id -> status(id) + "\n").toList().toString();
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }
}
