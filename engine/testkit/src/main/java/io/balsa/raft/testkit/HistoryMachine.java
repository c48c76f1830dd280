package io.balsa.raft.testkit;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

import io.balsa.raft.shared.KnownVersions;
import io.balsa.raft.shared.StoredValues;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.testkit.HistoryFile.Call;
import io.balsa.raft.testkit.internal.StateBytes;
import org.agrona.concurrent.UnsafeBuffer;

/** Calls one state machine as a node would, for the recording or the replay of a {@link RecordedHistory}. */
final class HistoryMachine<R> implements AutoCloseable {
    /** The history keeps the place itself, so any mark will do. */
    private static final byte[] MARK = {1};

    final StateMachine<R> machine;
    final KnownVersions versions;
    final Optional<StoredValues> values;
    private final Codec<? super R> replies;
    private final Optional<OnDisk> disk;
    private int version;

    /** {@code codec} is that of the replies, which a typed machine brings along. */
    HistoryMachine(StateMachine<R> machine, Optional<Codec<R>> codec) {
        this.machine = machine;
        versions = new KnownVersions(machine);
        values = StoredValues.of(machine);
        disk = machine.onDisk();
        replies = values.isPresent() ? values.get().replies()
            : codec.orElseThrow(() -> new IllegalArgumentException(machine.getClass().getName() + " is no result of"
                + " TypedNode.stateMachine: give RecordedHistory.of the codec of its replies too"));
    }

    /** Makes the calls that precede all others. */
    void start(int level) throws IOException {
        if (disk.isPresent()) {
            disk.get().open();
        }
        versions.tell(0);
        machine.onLevel(level);
        if (disk.isPresent()) {
            disk.get().clear();
        }
    }

    /** Makes a call, and returns the encoded reply if it has one. */
    Optional<byte[]> make(Call call, long index) {
        switch (call.kind()) {
            case FOUNDING, RAISE -> raiseTo((int) call.value());
            case TIME, DATE_AND_TIME -> {
                if (machine instanceof Timed timed) {
                    if (call.kind() == HistoryFile.Kind.DATE_AND_TIME) {
                        timed.onDate(call.value());
                    }
                    timed.onTime(index, call.value());
                }
            }
            case COMMAND -> {
                final byte[] command = call.command().orElseThrow().clone();
                final R reply = machine.apply(index, 1, new UnsafeBuffer(command), 0, command.length);
                return reply == null ? Optional.empty() : Optional.of(replies.encode(reply).clone());
            }
        }
        return Optional.empty();
    }

    void raiseTo(int newVersion) {
        versions.raise(version, newVersion);
        version = newVersion;
    }

    void restore(int itsVersion, byte[] state) throws IOException {
        version = itsVersion;
        versions.tell(version);
        machine.restore(new ByteArrayInputStream(state));
    }

    int version() {
        return version;
    }

    /** Returns the bytes of a view. That of a state on disk shows only what a checkpoint has committed. */
    Optional<byte[]> state() throws IOException {
        if (disk.isPresent()) {
            disk.get().checkpoint(MARK.clone());
        }
        return StateBytes.of(machine);
    }

    long wakeAt() {
        return machine instanceof Timed timed ? timed.wakeAt() : Timed.NEVER;
    }

    Map<String, Integer> names() {
        return values.map(StoredValues::names).orElse(Map.of());
    }

    /** Says how two encoded replies differ as values, or returns empty. An empty argument stands for null. */
    Optional<String> compareReplies(Optional<byte[]> expected, Optional<byte[]> actual) {
        if (Arrays.equals(expected.orElse(null), actual.orElse(null))) {
            return Optional.empty();
        }
        if (values.isPresent() && expected.isPresent() && actual.isPresent()) {
            return values.get().compareReplies(expected.get(), actual.get());
        }
        final Object then = expected.<Object>map(replies::decode).orElse(null);
        final Object now = actual.<Object>map(replies::decode).orElse(null);
        return Objects.deepEquals(then, now) ? Optional.empty()
            : Optional.of("it is " + textOf(now) + " in place of " + textOf(then));
    }

    private static String textOf(Object reply) {
        return reply instanceof byte[] bytes ? Arrays.toString(bytes) : String.valueOf(reply);
    }

    /** Closes a state on disk that can be closed. */
    @Override
    public void close() throws IOException {
        if (disk.orElse(null) instanceof AutoCloseable database) {
            try {
                database.close();
            } catch (Exception e) {
                throw new IOException("the state on disk cannot be closed: " + e, e);
            }
        }
    }
}
