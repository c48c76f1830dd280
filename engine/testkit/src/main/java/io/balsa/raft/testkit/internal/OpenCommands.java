package io.balsa.raft.testkit.internal;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.CommandId;

/**
 * Holds the commands that a simulated caller has named in its session, and may still repeat. A <i>pipelining</i> caller
 * has several, so they share runs, overlap with their copies and overtake each other. Any other caller has one.
 */
final class OpenCommands {
    private static final int MAX_OPEN = 16;
    /** Lets some sessions begin just before the end of a block of sequences. */
    private static final int MAX_FIRST_SEQUENCE = 64;

    private final Supplier<byte[]> commands;
    private final RandomGenerator random;
    private final boolean pipelines;
    private final NavigableMap<Long, Command> open = new TreeMap<>();
    private long session;

    static final class Command {
        final long sequence;
        final byte[] bytes;
        /** Counts the calls with this command that were not rejected. */
        int calls;

        private Command(long sequence, byte[] bytes) {
            this.sequence = sequence;
            this.bytes = bytes;
        }
    }

    OpenCommands(Supplier<byte[]> commands, RandomGenerator random, boolean pipelines) {
        this.commands = commands;
        this.random = random;
        this.pipelines = pipelines;
    }

    boolean hasSession() {
        return !open.isEmpty();
    }

    void beginSession(long id) {
        session = id;
        name(pipelines ? 1 + random.nextInt(MAX_FIRST_SEQUENCE) : 1);
        for (int left = pipelines ? random.nextInt(1, MAX_OPEN) : 0; left > 0; left--) {
            name(open.lastKey() + 1);
        }
    }

    /** Forgets the session with its commands, and returns its id. */
    long endSession() {
        open.clear();
        return session;
    }

    /** Returns the commands to send next: some neighbours, at times from the last one back. */
    List<Command> draw() {
        final List<Command> all = List.copyOf(open.values());
        if (!pipelines) {
            return all;
        }
        final int from = random.nextBoolean() ? 0 : random.nextInt(all.size());
        final List<Command> some = all.subList(from, random.nextInt(from, all.size()) + 1);
        return random.nextInt(8) == 0 ? some.reversed() : some;
    }

    boolean contains(Command command) {
        return command.equals(open.get(command.sequence));
    }

    /** Returns the id for another call with an open command, and counts that call. */
    CommandId beginCall(Command command) {
        command.calls++;
        return new CommandId(session, command.sequence, open.firstKey());
    }

    /** Replaces an answered command by a new one, which follows all others after {@code gap} unused sequences. */
    void moveOn(Command answered, int gap) {
        name(open.lastKey() + 1 + gap);
        open.remove(answered.sequence);
    }

    /** Returns whether all calls with the command were rejected. Its id is then unused, and goes to a new command. */
    boolean onRejected(Command command) {
        if (--command.calls > 0) {
            return false;
        }
        name(command.sequence);
        return true;
    }

    private void name(long sequence) {
        open.put(sequence, new Command(sequence, commands.get()));
    }
}
