package io.balsa.typed;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.balsa.node.BackupFile;
import io.balsa.node.BalsaNode;
import io.balsa.node.Rescue;
import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.Feed;
import io.balsa.raft.GuardedNode;
import io.balsa.raft.LookOutcome;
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
public final class TypedNode<C, R> implements GuardedNode<R>, AutoCloseable {
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(5);

    private final BalsaNode member;
    /** Takes only the bytes that this class has just encoded. */
    private final RaftNode<R> node;
    private final RaftNode<R> guarded;
    private final Codec<R> replies;
    private final CommandGate<C, R> commands;
    private final RecordCodec<C> commandCodec;

    private TypedNode(BalsaNode member, RaftNode<R> node, EncodedMachine<C, R, ?> machine) {
        this.member = member;
        this.node = node;
        guarded = node.guardedBy(machine.guard());
        replies = machine.sentReplies();
        commands = new CommandGate<>(node, machine);
        commandCodec = machine.commands();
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
        final EncodedMachine<C, R, S> encoded = EncodedMachine.of(machine, true);
        return new TypedNode<>(member, member.start(ExactlyOnce.of(encoded, encoded.replies(), limits)), encoded);
    }

    /** As {@link Rescue#saveTo}, with a new machine of the kind that the members ran. */
    public static <C, R, S> BackupFile rescue(Rescue rescue, Path file, TypedMachine<C, R, S> machine) {
        // A group without a majority cannot be upgraded, so its state gets whichever form keeps it.
        final EncodedMachine<C, R, S> encoded = EncodedMachine.of(machine, false);
        return rescue.saveTo(file, ExactlyOnce.of(encoded, encoded.replies()));
    }

    /** Returns the machine for the simulator and the contract suites: it takes commands of {@link RecordCodec}. */
    public static <C, R, S> StateMachine<R> stateMachine(TypedMachine<C, R, S> machine) {
        return EncodedMachine.of(machine, false);
    }

    /**
     * As {@link RaftNode#submit(byte[], Duration)}.
     *
     * @throws IllegalArgumentException that names the component which would not come back equal; nothing was sent
     */
    public SubmitOutcome<R> submit(C command, Duration timeout) {
        return commands.submit(null, command, timeout);
    }

    /** As {@link RaftNode#submit(CommandId, byte[], Duration)}. */
    public SubmitOutcome<R> submit(CommandId id, C command, Duration timeout) {
        return commands.submit(Objects.requireNonNull(id, "id"), command, timeout);
    }

    /**
     * As {@link RaftNode#submitAsync(byte[], Duration)}. A command that cannot be stored throws as in {@code submit};
     * one that needs an upgrade of the group fails the future with that exception.
     */
    public CompletableFuture<SubmitOutcome<R>> submitAsync(C command, Duration timeout) {
        return commands.submitAsync(null, command, timeout);
    }

    /** As {@link RaftNode#submitAsync(CommandId, byte[], Duration)}. */
    public CompletableFuture<SubmitOutcome<R>> submitAsync(CommandId id, C command, Duration timeout) {
        return commands.submitAsync(Objects.requireNonNull(id, "id"), command, timeout);
    }

    /** As {@link RaftNode#stream()}. A command that cannot be stored throws as in {@code submit}, and is left out. */
    public CommandStream<C, R> stream() {
        return commands.stream();
    }

    /** As {@link RaftNode#enableFeed}. */
    public SubmitOutcome<Long> enableFeed(Duration timeout) {
        return node.enableFeed(timeout);
    }

    /** As {@link RaftNode#feed}, after {@link #enableFeed}. The calling thread decodes the commands. */
    public Feed<C> feed(Feed.Position position, int maxBytes, Duration timeout) {
        return node.feed(position, maxBytes, timeout).map(commandCodec::decode);
    }

    /** As {@link RaftNode#feedAsync}. The thread that completes the future decodes the commands. */
    public CompletableFuture<Feed<C>> feedAsync(Feed.Position position, int maxBytes, Duration timeout) {
        return node.feedAsync(position, maxBytes, timeout).thenApply(feed -> feed.map(commandCodec::decode));
    }

    /** As {@link RaftNode#openSession}. */
    public SubmitOutcome<Long> openSession(Duration timeout) {
        return node.openSession(timeout);
    }

    /** As {@link RaftNode#closeSession}. */
    public SubmitOutcome<Long> closeSession(long session, Duration timeout) {
        return node.closeSession(session, timeout);
    }

    /**
     * Runs the function and returns its result. It runs between two commands, after all that were committed before
     * this call. It must change nothing, and return nothing that a later command changes. An election is waited for.
     *
     * @throws RaftException as {@link RaftNode#read} does
     */
    public <T extends @Nullable Object> T read(Supplier<T> function, Duration timeout) {
        return node.read(function, timeout);
    }

    /** As {@link RaftNode#look(Supplier, Reading, Duration)}, for a read by lease or of a bounded age. */
    public <T extends @Nullable Object> LookOutcome<T> look(Supplier<T> function, Reading reading, Duration timeout) {
        return node.look(function, reading, timeout);
    }

    /** As {@link BackupFile#save}; {@link io.balsa.node.Restore} founds a new group from the file. */
    public BackupFile backup(Path file, Duration timeout) {
        return BackupFile.save(node, member, file, timeout);
    }

    /**
     * Returns the node, for status, listeners and members. It decodes raw commands on the caller's thread, and throws
     * {@link IllegalArgumentException} for bytes that are no command of the machine. Until it knows that the group has
     * level 4, it logs a command of the exact form in the former one, and refuses it if that would lose a value.
     */
    @Override
    public RaftNode<R> raft() {
        return guarded;
    }

    @Override
    public Codec<R> replies() {
        return replies;
    }

    /** As {@link RaftNode#stop}: commands under way get their outcomes, and another member leads. */
    public void stop(Duration patience) {
        node.stop(patience);
    }

    /** As {@link #stop}, with a patience of five seconds. {@code raft().close()} stops without waiting. */
    @Override
    public void close() {
        stop(CLOSE_PATIENCE);
    }
}
