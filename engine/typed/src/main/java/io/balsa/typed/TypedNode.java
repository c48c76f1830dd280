package io.balsa.typed;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.SessionLimits;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * One member that runs a {@link TypedMachine}. Every member takes commands, has each applied exactly once, and reads
 * linearizably. Any thread may call it.
 *
 * @param <C> the commands
 * @param <R> the replies
 */
public final class TypedNode<C, R> implements AutoCloseable {
    private static final long RETRY_NS = 5_000_000;

    private final RaftNode<R> node;
    private final Codec<C> commands;

    private TypedNode(RaftNode<R> node, Codec<C> commands) {
        this.node = node;
        this.commands = commands;
    }

    /**
     * Starts the member, as {@link BalsaNode#start} does.
     *
     * @throws IllegalArgumentException when a type of the machine cannot be stored; nothing was opened
     */
    public static <C, R> TypedNode<C, R> start(BalsaNode member, TypedMachine<C, R, ?> machine) {
        return start(member, machine, SessionLimits.DEFAULT);
    }

    /** As above, with other limits for the sessions. */
    public static <C, R, S> TypedNode<C, R> start(BalsaNode member, TypedMachine<C, R, S> machine,
                                                  SessionLimits limits) {
        final EncodedMachine<C, R, S> encoded = EncodedMachine.of(machine);
        return new TypedNode<>(member.start(ExactlyOnce.of(encoded, encoded.codecs().replies(), limits)),
            encoded.codecs().commands());
    }

    /** Returns the machine for the simulator and the contract suites: it takes commands of {@link RecordCodec}. */
    public static <C, R, S> StateMachine<R> stateMachine(TypedMachine<C, R, S> machine) {
        return EncodedMachine.of(machine);
    }

    /**
     * As {@link RaftNode#submit(byte[], Duration)}.
     *
     * @throws IllegalArgumentException when the command cannot be written and read back; nothing was sent
     */
    public SubmitOutcome<R> submit(C command, Duration timeout) {
        return node.submit(encode(command), timeout);
    }

    /** As {@link RaftNode#submit(CommandId, byte[], Duration)}. */
    public SubmitOutcome<R> submit(CommandId id, C command, Duration timeout) {
        return node.submit(id, encode(command), timeout);
    }

    /** As {@link RaftNode#submitAsync(byte[], Duration)}. */
    public CompletableFuture<SubmitOutcome<R>> submitAsync(C command, Duration timeout) {
        return node.submitAsync(encode(command), timeout);
    }

    /** As {@link RaftNode#submitAsync(CommandId, byte[], Duration)}. */
    public CompletableFuture<SubmitOutcome<R>> submitAsync(CommandId id, C command, Duration timeout) {
        return node.submitAsync(id, encode(command), timeout);
    }

    private byte[] encode(C command) {
        final byte[] bytes = commands.encode(Objects.requireNonNull(command, "command"));
        commands.decode(bytes); // in the log, an unreadable command would stop every member
        return bytes;
    }

    /** As {@link RaftNode#openSession}. */
    public SubmitOutcome<Long> openSession(Duration timeout) {
        return node.openSession(timeout);
    }

    /**
     * Runs the function and returns its result. It runs between two commands, after all that were committed before
     * this call. It must change nothing, and return nothing that a later command changes. An election is waited for.
     *
     * @throws RaftException when there is no answer within {@code timeout}, or the node is overloaded or has stopped
     */
    public <T extends @Nullable Object> T read(Supplier<T> function, Duration timeout) {
        final long startNs = System.nanoTime();
        while (true) {
            final Duration left = timeout.minusNanos(System.nanoTime() - startNs);
            final LookOutcome<T> outcome = node.look(function, Reading.ANYWHERE, left);
            if (outcome instanceof LookOutcome.Seen<T> seen) {
                return seen.value();
            }
            if (outcome instanceof LookOutcome.NotReadable<T> refused
                && refused.reason() != Outcome.Reason.NOT_LEADER) {
                throw new RaftException("the read was refused: " + refused.reason() + "; ask another member");
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new RaftException("the read was interrupted");
            }
            if (outcome instanceof LookOutcome.TimedOut || !left.isPositive()) {
                throw new RaftException("the read had no answer in time; check that a majority of the members runs");
            }
            LockSupport.parkNanos(RETRY_NS);
        }
    }

    /** Returns the node, for status, listeners and members. Proposing raw bytes through it can stop every member. */
    public RaftNode<R> raft() {
        return node;
    }

    /** As {@link RaftNode#close}. {@link RaftNode#stop} hands leadership over first. */
    @Override
    public void close() {
        node.close();
    }
}
