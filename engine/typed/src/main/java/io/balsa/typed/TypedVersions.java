package io.balsa.typed;

import java.lang.System.Logger.Level;
import java.util.stream.Stream;

import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.Versioned;
import io.balsa.typed.internal.codec.Mark;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Stands between the engine and a {@link Versioned} typed machine, and holds its values to their {@link Since} marks.
 * A value is searched only while its type has a mark above the group's version.
 */
final class TypedVersions<C, R, S> implements Versioned {
    private static final System.Logger LOGGER = GuardedLogger.of(TypedNode.class);
    private static final int UNTOLD = -1;

    private final Versioned declared;
    private final RecordCodec<C> commands;
    private final RecordCodec<R> replies;
    private final RecordCodec<S> states;
    private int version = UNTOLD;
    private boolean hasWarnedOfReply;

    private TypedVersions(Versioned declared, RecordCodec<C> commands, RecordCodec<R> replies, RecordCodec<S> states) {
        this.declared = declared;
        this.commands = commands;
        this.replies = replies;
        this.states = states;
    }

    /**
     * Returns null if {@code machine} declares no versions.
     *
     * @throws IllegalArgumentException if one of its types has a mark that no group of this machine can reach
     */
    static <C, R, S> @Nullable TypedVersions<C, R, S> of(TypedMachine<C, R, S> machine, RecordCodec<C> commands,
                                                         RecordCodec<R> replies, RecordCodec<S> states) {
        final Mark latest = Mark.latestOf(Stream.of(commands, replies, states).map(RecordCodec::latestMark));
        final Versioned declared = machine instanceof Versioned versioned ? versioned : null;
        if (latest.version() > 0 && (declared == null || latest.version() > declared.newestVersion())) {
            throw new IllegalArgumentException(machine.getClass().getName() + " has " + latest + ", but "
                + (declared == null ? "declares no versions: implement Versioned, and return "
                    : "its newestVersion is " + declared.newestVersion() + ": correct the mark, or return ")
                + latest.version() + " from newestVersion");
        }
        return declared == null ? null : new TypedVersions<>(declared, commands, replies, states);
    }

    @Override
    public int newestVersion() {
        return declared.newestVersion();
    }

    @Override
    public int oldestVersion() {
        return declared.oldestVersion();
    }

    @Override
    public void onVersion(int from, int to) {
        version = to;
        declared.onVersion(from, to);
    }

    /** Throws {@code IllegalArgumentException} if it has to decode the bytes, and they are no command. */
    @Override
    public int versionOf(DirectBuffer command, int offset, int length) {
        final int own = declared.versionOf(command, offset, length);
        if (commands.latestMark().version() <= own) {
            return own;
        }
        final byte[] bytes = new byte[length];
        command.getBytes(offset, bytes);
        return Math.max(own, commands.latestMarkIn(commands.decodeStrictly(bytes)).version());
    }

    /** Returns the version that the machine was told last. The engine tells one before its first other call. */
    int requireTold() {
        if (version == UNTOLD) {
            throw new IllegalStateException(name() + " implements Versioned, but was told no version: let each"
                + " StateMachine that wraps it forward versioned(); a test calls versioned().get().onVersion(0, 0)");
        }
        return version;
    }

    /** Throws {@code IllegalArgumentException} if a release that knows only {@code itsVersion} cannot read it. */
    void checkState(S state, int itsVersion) {
        final Mark used = states.latestMark().version() > itsVersion ? states.latestMarkIn(state) : Mark.NONE;
        if (used.version() > itsVersion) {
            throw new IllegalArgumentException("it uses " + used + ", at version " + itsVersion + ", so the former"
                + " release could not read it; leave that null or unused until onVersion reaches " + used.version());
        }
    }

    /** Only warns: the command has taken effect, and the former release starts with replies that it cannot read. */
    void checkReply(long index, R reply) {
        if (replies.latestMark().version() <= version || hasWarnedOfReply) {
            return;
        }
        final Mark used;
        try {
            used = replies.latestMarkIn(reply);
        } catch (IllegalArgumentException unstorable) {
            return; // the session reports it
        }
        if (used.version() > version) {
            hasWarnedOfReply = true;
            LOGGER.log(Level.WARNING,
                "the reply of " + name() + " to entry " + index + " uses " + used + ", at version "
                    + version
                    + ": members and clients of the former release cannot read it; let apply return it only from"
                    + " version " + used.version() + " on");
        }
    }

    private String name() {
        return declared.getClass().getName();
    }
}
