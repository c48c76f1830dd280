package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

import io.balsa.kv.KvException;
import io.balsa.raft.spi.RaftException;

/** Keeps three members of one program running, and knows when they are healthy. */
final class Group {
    static final int MEMBERS = 3;
    /** A group that takes longer to recover fails the drill. */
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private static final long POLL_MS = 200;

    private final String name;
    private final Program program;
    private final Site site;
    private final Journal journal;
    private final List<Node> members = new CopyOnWriteArrayList<>();
    /** The nodes that are to start in a special way until they have been healthy. */
    private final Map<Node, Program.Start> starts = new HashMap<>();
    private Site.Place spare;
    private int nextId;

    /** A call that may fail while the group recovers. */
    interface Attempt<T> {
        T make() throws IOException, InterruptedException;
    }

    Group(String name, Program program, Site site, List<Site.Place> places, Journal journal) {
        this.name = name;
        this.program = program;
        this.site = site;
        this.journal = journal;
        for (Site.Place place : places.subList(0, MEMBERS)) {
            members.add(new Node(name, nextId++, site, place, journal));
            starts.put(members.getLast(), Program.Start.FOUND);
        }
        spare = places.get(MEMBERS);
    }

    String name() {
        return name;
    }

    Program program() {
        return program;
    }

    /** Returns the present members. Any thread may ask. */
    List<Node> members() {
        return List.copyOf(members);
    }

    /** Starts the members that are down. */
    void start() throws IOException {
        for (Node node : members) {
            if (!node.runs()) {
                if (node.wasStarted() && starts.get(node) == Program.Start.FOUND) {
                    throw new IOException(node + " has ended before its group was founded");
                }
                node.start(program.command(node, starts.getOrDefault(node, Program.Start.AGAIN), members));
            }
        }
    }

    /** Starts what is down, and waits until all members vote and have caught up. Returns the target's leader. */
    Node heal() throws IOException, InterruptedException {
        final Node leader = awaitValue("all members to vote and catch up", () -> {
            start();
            final List<List<Program.Status>> before = statuses();
            Thread.sleep(POLL_MS); // followers learn of a commit later than the leader
            requireHealthy(before, statuses());
            return members.stream().filter(node -> before.get(members.indexOf(node)).getFirst().leads()).findFirst();
        });
        starts.clear();
        return leader;
    }

    private List<List<Program.Status>> statuses() {
        return members.stream().map(program::statuses).toList();
    }

    /**
     * Throws unless each shard had a leader, and all its members have since applied that leader's commits and vote.
     * Both lists hold the statuses of each node.
     */
    static void requireHealthy(List<List<Program.Status>> before, List<List<Program.Status>> after) {
        IntStream.range(0, before.getFirst().size()).forEach(shard -> {
            final long index = before.stream().map(node -> node.get(shard)).filter(Program.Status::leads)
                .mapToLong(Program.Status::commitIndex).max().orElse(0);
            final List<Program.Status> now = after.stream().map(node -> node.get(shard)).toList();
            if (index == 0 || !now.stream().allMatch(status -> status.votes() && status.appliedIndex() >= index)) {
                throw new RaftException("the members say " + now);
            }
        });
    }

    void awaitLevel(int level) throws IOException, InterruptedException {
        await("level " + level,
            () -> statuses().stream().flatMap(List::stream).allMatch(status -> status.level() >= level));
    }

    /** Kills a member and removes its data; its next start rebuilds it. */
    void wipe(Node node) throws IOException {
        node.wipe();
        starts.put(node, Program.Start.REBUILD);
    }

    /** Puts a new node at the spare place in the stead of a member, whose place becomes the spare one. */
    void replace(Node leaving) throws IOException, InterruptedException {
        final Node newcomer = new Node(name, nextId++, site, spare, journal);
        final List<Node> all = new ArrayList<>(members);
        all.remove(leaving);
        all.addFirst(leaving);
        all.add(newcomer);
        await(newcomer + " to replace " + leaving, () -> {
            if (!newcomer.runs()) {
                newcomer.start(program.command(newcomer, Program.Start.JOIN, all));
            }
            return program.replace(leaving, newcomer);
        });
        members.set(members.indexOf(leaving), newcomer);
        heal();
        leaving.wipe();
        spare = leaving.place();
    }

    /** Waits for a condition, or throws an {@link IllegalStateException} that names it and the last failure. */
    void await(String what, Attempt<Boolean> condition) throws IOException, InterruptedException {
        awaitValue(what, () -> Optional.of(condition.make()).filter(holds -> holds));
    }

    /** Waits in the same way for a value. */
    <T> T awaitValue(String what, Attempt<Optional<T>> attempt) throws IOException, InterruptedException {
        final long deadlineNs = journal.nowNs() + TIMEOUT.toNanos();
        String failure = "";
        while (journal.nowNs() < deadlineNs) {
            try {
                final Optional<T> value = attempt.make();
                if (value.isPresent()) {
                    return value.get();
                }
                failure = "";
            } catch (RaftException | KvException e) {
                failure = "; last failure: " + e.getMessage();
            }
            Thread.sleep(POLL_MS);
        }
        throw new IllegalStateException(name + ": waited " + TIMEOUT.toSeconds() + " s for " + what + failure);
    }
}
