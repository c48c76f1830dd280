package io.balsa.typed;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JavaType;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;

/** Presents a typed machine to the engine, which deals in bytes. */
class EncodedMachine<C, R, S> implements StateMachine<R> {
    private static final ClassValue<Codecs<?, ?, ?>> CODECS = new ClassValue<>() {
        @Override
        protected Codecs<?, ?, ?> computeValue(Class<?> machine) {
            final JavaType[] types =
                RecordCodec.TYPES.findTypeParameters(RecordCodec.TYPES.constructType(machine), TypedMachine.class);
            if (types.length == 0 || Stream.of(types).anyMatch(JavaType::isJavaLangObject)) {
                throw new IllegalArgumentException(machine.getName() + " must name its three types, as in"
                    + " implements TypedMachine<Command, Reply, State>");
            }
            return new Codecs<>(new RecordCodec<>(types[0]), new RecordCodec<>(types[1]), new RecordCodec<>(types[2]));
        }
    };

    private final TypedMachine<C, R, S> machine;
    private final Codecs<C, R, S> codecs;

    record Codecs<C, R, S>(RecordCodec<C> commands, RecordCodec<R> replies, RecordCodec<S> states) {
    }

    @SuppressWarnings("unchecked") // the codecs are made from these very type arguments
    private EncodedMachine(TypedMachine<C, R, S> machine) {
        this.machine = machine;
        codecs = (Codecs<C, R, S>) CODECS.get(machine.getClass());
    }

    static <C, R, S> EncodedMachine<C, R, S> of(TypedMachine<C, R, S> machine) {
        return machine instanceof Timed timed ? new WithTime<>(machine, timed) : new EncodedMachine<>(machine);
    }

    Codecs<C, R, S> codecs() {
        return codecs;
    }

    @Override
    public R apply(long index, long term, DirectBuffer command, int offset, int length) {
        final byte[] bytes = new byte[length];
        command.getBytes(offset, bytes);
        return machine.apply(codecs.commands.decode(bytes));
    }

    @Override
    public long stateHash() {
        return machine.stateHash();
    }

    @Override
    public Optional<View> freeze() {
        final S state = machine.snapshot();
        return Optional.of(out -> codecs.states.write(state, out));
    }

    @Override
    public void restore(InputStream state) throws IOException {
        machine.restore(codecs.states.read(state));
    }

    private static final class WithTime<C, R, S> extends EncodedMachine<C, R, S> implements Timed.Delegate {
        private final Timed timed;

        WithTime(TypedMachine<C, R, S> machine, Timed timed) {
            super(machine);
            this.timed = timed;
        }

        @Override
        public Timed timed() {
            return timed;
        }
    }
}
