package io.balsa.benchmarks.rig.scenarios.groups;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Makes one group misbehave. Each disturbance has a group of its own, whose number is its ordinal. */
enum Disturbance {
    NONE("does nothing"),
    APPLY("hangs in apply"),
    COMPLETION("hangs in a completion"),
    REMOVAL("removes a peer"),
    THROW("throws in apply"),
    FLOOD("floods"),
    SNAPSHOT("takes a large snapshot");

    private static final int FLOOD_BYTES = 1024;

    private final String words;

    Disturbance(String words) {
        this.words = words;
    }

    String words() {
        return words;
    }

    /** Causes it at the group's leader, for {@code ms} where it lasts. Returns afterwards, or throws if it failed. */
    void cause(RaftNode<Long> leader, int ms, int snapshotMib) throws InterruptedException {
        switch (this) {
            case NONE -> {}
            case APPLY -> leader.submit(command(ms), HostProcess.TIMEOUT.plusMillis(ms)).orElseThrow();
            case COMPLETION -> {
                final Sleeper sleeper = new Sleeper(ms);
                require(sleeper.offerTo(leader, NONE.command(0)), "the command was refused");
                sleeper.awaitCommit();
            }
            case REMOVAL -> {
                final int peer = (leader.leadership().nodeId() + 1) % Subject.NODES;
                final ChangeOutcome outcome = leader.change(Change.remove(peer), HostProcess.TIMEOUT);
                require(outcome instanceof ChangeOutcome.Done, outcome.toString());
            }
            case THROW -> {
                final Outcome<Long> outcome = leader.propose(command(0), HostProcess.TIMEOUT);
                require(outcome instanceof Outcome.Indeterminate, outcome.toString());
                leader.ended().join();
            }
            case FLOOD -> flood(leader, ms);
            case SNAPSHOT -> {
                leader.submit(command(snapshotMib), HostProcess.TIMEOUT).orElseThrow();
                leader.takeSnapshot().join();
            }
        }
    }

    private static void flood(RaftNode<Long> leader, int ms) throws InterruptedException {
        final byte[] command = Arrays.copyOf(NONE.command(0), FLOOD_BYTES);
        final Sleeper prompt = new Sleeper(0);
        final long untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        do {
            if (!prompt.offerTo(leader, command)) {
                Thread.sleep(1);
            }
        } while (System.nanoTime() - untilNs < 0);
        prompt.awaitCommit();
    }

    private void require(boolean holds, String outcome) {
        if (!holds) {
            throw new IllegalStateException("no group " + words + ": " + outcome + "; run again on an idle machine");
        }
    }

    @SuppressWarnings("EnumOrdinal") // all processes run the same classes, and their data is thrown away
    int group() {
        return ordinal();
    }

    byte[] command(int amount) {
        return ByteBuffer.allocate(GroupsPlan.COMMAND_BYTES).put((byte) group()).putInt(amount).array();
    }

    private static void hang(int ms) {
        try {
            TimeUnit.MILLISECONDS.sleep(ms);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Does what a command asks for. Its only state is the size of its snapshots. */
    static final class Replica implements StateMachine<Long> {
        private static final int BLOCK_BYTES = 1 << 16;

        private long snapshotBytes;

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            final int kind = command.getByte(offset);
            final int amount = command.getInt(offset + 1, ByteOrder.BIG_ENDIAN);
            if (kind == THROW.group()) {
                throw new IllegalStateException("the rig asked for this failure");
            } else if (kind == APPLY.group()) {
                hang(amount);
            } else if (kind == SNAPSHOT.group()) {
                snapshotBytes = (long) amount << 20;
            }
            return index;
        }

        @Override
        public Optional<View> freeze() {
            final long bytes = snapshotBytes;
            return Optional.of(out -> {
                final byte[] block = new byte[BLOCK_BYTES];
                for (long written = 0; written < bytes; written += block.length) {
                    out.write(block);
                }
            });
        }

        @Override
        public void restore(InputStream state) throws IOException {
            snapshotBytes = state.transferTo(OutputStream.nullOutputStream());
        }
    }

    /** Sleeps in each commit, and keeps the first outcome. */
    private static final class Sleeper implements Completion<Long> {
        private final CompletableFuture<String> failure = new CompletableFuture<>();
        private final int ms;

        Sleeper(int ms) {
            this.ms = ms;
        }

        boolean offerTo(RaftNode<Long> leader, byte[] command) {
            return leader.offer(new UnsafeBuffer(command), 0, command.length, this) == RaftNode.ACCEPTED;
        }

        void awaitCommit() {
            if (!failure.join().isEmpty()) {
                throw new IllegalStateException(
                    "a disturbing command failed: " + failure.join() + "; run again on an idle machine");
            }
        }

        @Override
        public void onCommitted(long index, Long reply) {
            hang(ms);
            failure.complete("");
        }

        @Override
        public void onRejected(Outcome.Reason reason, int leaderHint) {
            if (reason != Outcome.Reason.OVERLOADED) {
                failure.complete(reason.name());
            }
        }

        @Override
        public void onIndeterminate(Outcome.Cause cause) {
            failure.complete(cause.name());
        }
    }
}
