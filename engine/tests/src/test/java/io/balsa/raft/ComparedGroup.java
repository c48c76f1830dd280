package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.raft.internal.LoggedWarnings;
import io.balsa.raft.internal.NodeReports;

/** Runs a group of {@link Fees} in virtual time, and keeps what its members log about their states. */
final class ComparedGroup {
    final AgentGroup nodes;

    private final Map<Integer, Fees> machines = new TreeMap<>();
    private final Map<Integer, LoggedWarnings> logs = new TreeMap<>();
    private final List<String> lines = new ArrayList<>();
    private int leader;

    /** Founds a group at the newest level, which node 1 leads. Its state is empty, so no round has begun. */
    ComparedGroup(int members, UnaryOperator<RaftConfig.Builder> settings, Consumer<Fees> each) {
        this(members, settings, each, MemoryStorage::foundedToday);
    }

    ComparedGroup(int members, UnaryOperator<RaftConfig.Builder> settings, Consumer<Fees> each,
                  UnaryOperator<MemoryStorage> directory) {
        nodes = new AgentGroup(members, 1 << 15, 64, 1 << 20, id -> new Fees(), settings);
        for (int id = 1; id <= members; id++) {
            final Fees machine = new Fees();
            each.accept(machine);
            restart(id, machine, directory);
        }
        nodes.cyclesTake(1);
        elect(1);
        nodes.runsFor(1_000);
    }

    ComparedGroup(Consumer<Fees> each) {
        this(3, settings -> settings, each);
    }

    ComparedGroup() {
        this(machine -> {});
    }

    Fees machine(int id) {
        return machines.get(id);
    }

    /** Returns how often each member's state was taken since its start. */
    List<Integer> taken() {
        return machines.values().stream().map(machine -> machine.taken).toList();
    }

    void restart(int id, Fees machine) {
        restart(id, machine, MemoryStorage::reopened);
    }

    void restart(int id, Fees machine, UnaryOperator<MemoryStorage> directory) {
        nodes.restarts(id, machine, directory);
        machine.taken = 0; // The start has taken the state before any command.
        machine.walked = 0;
        machines.put(id, machine);
        logs.put(id, new LoggedWarnings(nodes.parts(id)));
    }

    void elect(int id) {
        nodes.elect(id);
        leader = id;
    }

    void change(Change change) {
        final Future<ChangeOutcome> outcome = nodes.agent(leader).change(change);
        nodes.runsUntil(outcome::isDone, "the change ends");
        assertInstanceOf(ChangeOutcome.Done.class, outcome.resultNow());
    }

    /** Commits a command, and returns its index. */
    long commit() {
        final AgentGroup.Answers answers = AgentGroup.offer(nodes.agent(leader), 1, 8);
        nodes.runsUntil(() -> answers.committed == 1, "the command is committed");
        return nodes.agent(leader).status().lastIndex();
    }

    /** Commits a command, and waits for the one round that follows over a small state. Returns the round's entry. */
    long round() {
        final long index = commit();
        rest(7);
        return index;
    }

    /** Commits a command in each second. */
    void work(int seconds) {
        for (int second = 0; second < seconds; second++) {
            commit();
            rest(1);
        }
    }

    void rest(int seconds) {
        for (int second = 0; second < seconds; second++) {
            nodes.runsFor(1_000);
            logs.values().forEach(log -> log.poll().stream()
                .filter(line -> line.contains("state") || line.contains("snapshot()")).forEach(lines::add));
        }
    }

    /** Returns the lines of all members since the last call. */
    List<String> takeLines() {
        final List<String> taken = List.copyOf(lines);
        lines.clear();
        return taken;
    }

    Optional<String> difference(int id) {
        return NodeReports.metrics(nodes.parts(id), nodes.agent(id).status()).stateDifference();
    }

    /** Returns the members whose metrics show a difference. */
    List<Integer> alarmed() {
        return IntStream.rangeClosed(1, machines.size()).filter(id -> difference(id).isPresent()).boxed().toList();
    }
}
