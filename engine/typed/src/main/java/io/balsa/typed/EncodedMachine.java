package io.balsa.typed;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JavaType;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.StateContents;
import io.balsa.raft.shared.StoredValues;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.spi.Versioned;
import io.balsa.typed.internal.codec.CborInput;
import io.balsa.typed.internal.codec.CborOutput;
import io.balsa.typed.internal.codec.LiveMaps;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link TypedMachine} to the engine's {@link StateMachine}: it decodes commands, and encodes replies and
 * snapshots. The group's {@linkplain Levels level} selects which of the two forms of {@link RecordCodec} it writes.
 * Until {@code onLevel} is called it writes the exact form.
 */
class EncodedMachine<C, R, S> implements StateMachine<R>, StoredValues.Source, StateContents.Source {
    private static final System.Logger LOGGER = GuardedLogger.of(TypedNode.class);
    private static final ClassValue<Codecs<?, ?, ?>> CODECS = new ClassValue<>() {
        @Override
        protected Codecs<?, ?, ?> computeValue(Class<?> machine) {
            final JavaType[] types = RecordCodec.typesOf(machine);
            return new Codecs<>(new RecordCodec<>(types[0]), new RecordCodec<>(types[1]), new RecordCodec<>(types[2]));
        }
    };

    private final TypedMachine<C, R, S> machine;
    private final Codecs<C, R, S> codecs;
    /** Null unless the machine is {@link Versioned}. */
    private final @Nullable TypedVersions<C, R, S> versions;
    /** Whether a state or reply that needs the exact form is refused while the group's level is too low for it. */
    private final boolean keepsToLevel;
    private final CborInput commandReader = new CborInput();
    private final CborOutput replyScratch = new CborOutput();
    private int level = Levels.EXACT_RECORDS;
    private boolean hasWarnedOfForm;
    private boolean storesAnyVersion;

    private record Codecs<C, R, S>(RecordCodec<C> commands, RecordCodec<R> replies, RecordCodec<S> states) {
    }

    @SuppressWarnings("unchecked") // the codecs are made from these very type arguments
    private EncodedMachine(TypedMachine<C, R, S> machine, boolean keepsToLevel) {
        this.machine = machine;
        this.keepsToLevel = keepsToLevel;
        codecs = (Codecs<C, R, S>) CODECS.get(machine.getClass());
        versions = TypedVersions.of(machine, codecs.commands, codecs.replies, codecs.states);
    }

    /**
     * Wraps a typed state machine. The result is {@link Timed} if {@code machine} is.
     *
     * @param keepsToLevel whether to refuse a state or reply that needs a form above the group's level; otherwise it
     *     gets that form, as the values of {@link RecordCodec#encode} do
     */
    static <C, R, S> EncodedMachine<C, R, S> of(TypedMachine<C, R, S> machine, boolean keepsToLevel) {
        return machine instanceof Timed timed ? new WithTime<>(machine, keepsToLevel, timed)
            : new EncodedMachine<>(machine, keepsToLevel);
    }

    /** Lets snapshots hold a state that uses a {@link Since} above its version. */
    void storeAnyVersion() {
        storesAnyVersion = true;
    }

    RecordCodec<C> commands() {
        return codecs.commands;
    }

    @Override
    public Optional<StoredValues> storedValues() {
        return Optional
            .of(new TypedValues(codecs.commands, codecs.replies, codecs.states, machine instanceof TypedOnDisk));
    }

    @Override
    public Optional<StateContents> stateContents() {
        return machine instanceof OnDisk ? Optional.empty() : Optional.of(new TypedContents(machine, codecs.states));
    }

    RecordGuard<C> guard() {
        return new RecordGuard<>(codecs.commands, machine.getClass());
    }

    /** Returns the codec of the replies that are sent to remote clients, which uses the exact form at every level. */
    Codec<R> sentReplies() {
        return codecs.replies.exact();
    }

    /**
     * Returns the codec of the replies that sessions cache for retries. It shares a buffer and {@code level} with this
     * object, so only the thread that applies commands may encode with it.
     */
    Codec<R> replies() {
        return Codec.of(this::encodeReply, codecs.replies::decode);
    }

    @Override
    public void onLevel(int newLevel) {
        level = newLevel;
        if (keepsToLevel && level >= Levels.SESSIONS && level < Levels.EXACT_RECORDS && !hasWarnedOfForm) {
            hasWarnedOfForm = true;
            warnOfLossyForm();
        }
    }

    private void warnOfLossyForm() {
        final List<String> doubts = Stream.of(codecs.commands, codecs.replies, codecs.states)
            .flatMap(codec -> codec.doubts().stream()).distinct().toList();
        if (!doubts.isEmpty()) {
            LOGGER.log(Level.WARNING, machine.getClass().getName() + " has data of level " + level + ", whose form may"
                + " lose values at " + String.join(", ", doubts) + ": stored values are read as before, so what a"
                + " snapshot dropped is missing and members may differ (read it from an older member before it is"
                + " restarted, and see \"Groups below level 4\" in docs/upgrading.md); commands and snapshots that"
                + " would lose a value are refused until level " + Levels.EXACT_RECORDS + ", where annotations only"
                + " rename and supply no defaults; run this version on all members, ask for Change.upgrade(),"
                + " check the state, and then take a snapshot on each");
        }
    }

    @Override
    public R apply(long index, long term, DirectBuffer command, int offset, int length) {
        toldVersion();
        final R reply = machine.apply(index, decode(command, offset, length, commandReader));
        if (versions != null) {
            versions.checkReply(index, reply);
        }
        return reply;
    }

    /** Returns the version of the state, and throws if a wrapper has hidden the machine's declaration. */
    private int toldVersion() {
        return versions == null ? 0 : versions.requireTold();
    }

    @Override
    public String describe(DirectBuffer command, int offset, int length) {
        return String.valueOf(decode(command, offset, length, new CborInput()));
    }

    private C decode(DirectBuffer command, int offset, int length, CborInput reader) {
        final byte[] array = command.byteArray();
        if (array != null) {
            return codecs.commands.decode(array, command.wrapAdjustment() + offset, length, reader);
        }
        final byte[] bytes = new byte[length];
        command.getBytes(offset, bytes);
        return codecs.commands.decode(bytes);
    }

    private byte[] encodeReply(R reply) {
        if (level >= Levels.EXACT_RECORDS) {
            return codecs.replies.encodeExact(reply, replyScratch);
        }
        return keepsToLevel ? codecs.replies.encodeFormer(reply, false) : codecs.replies.encode(reply);
    }

    @Override
    public long stateHash() {
        return machine.stateHash();
    }

    @Override
    public int stateHashVersion() {
        return machine.stateHashVersion();
    }

    @Override
    public Optional<OnDisk> onDisk() {
        return machine instanceof OnDisk disk ? Optional.of(disk) : Optional.empty();
    }

    @Override
    public Optional<Versioned> versioned() {
        return Optional.ofNullable(versions);
    }

    /**
     * Returns a view that encodes {@code machine.snapshot()} for the present level, or the own view of a
     * {@code TypedOnDisk}. A state that cannot be encoded, or uses an addition before its version, fails only when the
     * view is written, with a {@code StorageException}.
     */
    @Override
    public Optional<View> freeze() {
        final int version = toldVersion();
        if (machine instanceof TypedOnDisk<?, ?> streamed) {
            return Optional.of(streamed.freeze());
        }
        final S state = machine.snapshot();
        final boolean isExact = level >= Levels.EXACT_RECORDS;
        return Optional.of(out -> {
            LiveMaps.beginSnapshot();
            try {
                if (versions != null && !storesAnyVersion) {
                    versions.checkState(state, version);
                }
                write(state, isExact, out);
            } catch (IllegalArgumentException e) { // the node goes on, and its log keeps what the snapshot would lose
                if (ThreadGuard.unmask(e) instanceof OutOfMemoryError error) {
                    throw error;
                }
                throw new StorageException("the state of " + machine.getClass().getName() + " cannot be stored: "
                    + e.getMessage(), e);
            } finally {
                LiveMaps.endSnapshot();
            }
        });
    }

    private void write(S state, boolean isExact, OutputStream out) throws IOException {
        if (!isExact) {
            try {
                codecs.states.writeFormer(state, out);
                return;
            } catch (RecordCodec.NeedsExactForm e) {
                if (keepsToLevel) {
                    throw e;
                }
            }
        }
        codecs.states.writeExact(state, out);
    }

    @Override
    public void restore(InputStream state) throws IOException {
        toldVersion();
        if (machine instanceof TypedOnDisk<?, ?> streamed) {
            streamed.restore(state);
        } else {
            machine.restore(codecs.states.read(state));
        }
    }

    /** Restores the state, and names what a snapshot in the former form may have lost. */
    @Override
    public Optional<String> restoreWithLosses(InputStream state) throws IOException {
        if (machine instanceof TypedOnDisk) {
            restore(state);
            return Optional.empty();
        }
        final PushbackInputStream in = new PushbackInputStream(state);
        final List<String> losses = codecs.states.lossesOf(in);
        restore(in);
        // No version can recover what such a snapshot lost, so the loss must not keep the member from starting.
        return losses.isEmpty() || !keepsToLevel || level >= Levels.EXACT_RECORDS ? Optional.empty()
            : Optional.of(machine.getClass().getName() + " has a snapshot in the old form, which may have lost "
                + String.join(", ", losses));
    }

    /** Adapts a state machine that is also {@link Timed}, and forwards the calls about time to it. */
    private static final class WithTime<C, R, S> extends EncodedMachine<C, R, S> implements Timed.Delegate {
        private final Timed timed;

        WithTime(TypedMachine<C, R, S> machine, boolean keepsToLevel, Timed timed) {
            super(machine, keepsToLevel);
            this.timed = timed;
        }

        @Override
        public Timed timed() {
            return timed;
        }
    }
}
