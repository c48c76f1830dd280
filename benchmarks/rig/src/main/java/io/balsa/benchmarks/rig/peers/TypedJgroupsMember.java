package io.balsa.benchmarks.rig.peers;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.balsa.benchmarks.rig.load.Answers;
import io.balsa.benchmarks.rig.load.BlockingCallers;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.jgroups.raft.StateMachine;

/** Gives a node of jgroups-raft the codec, the state machine and the two ways of waiting of {@link TypedMember}. */
final class TypedJgroupsMember implements Member {
    private static final Codec<TypedMap.Change> COMMANDS = RecordCodec.of(TypedMap.Change.class).exact();

    private final Answers answers;
    private final JgroupsMember node;
    private final boolean streams;

    TypedJgroupsMember(int id, Setting setting, Answers answers, boolean streams) throws Exception {
        this.answers = answers;
        this.streams = streams;
        node = new JgroupsMember(id, setting, answers, new Replica(KeySpace.OF_THIS_JVM.machine(setting.counter(id))));
    }

    static byte[] encode(Command command) {
        return COMMANDS.encode(TypedMap.put(command));
    }

    @Override
    public boolean leads() {
        return node.leads();
    }

    @Override
    public boolean propose(int slot, Command command) {
        if (streams) {
            return node.answer(slot, node.set(encode(command)));
        }
        BlockingCallers.onOwnThread(() -> submit(command), answers, slot);
        return true;
    }

    @Override
    public Optional<Consumer<Command>> blockingWrite() {
        return streams ? Optional.empty() : Optional.of(this::submit);
    }

    /** Blocks in {@link CompletableFuture#join}, which sets no timer and is thus the peer's cheapest way to wait. */
    private void submit(Command command) {
        node.set(encode(command)).join();
    }

    @Override
    public void snapshot() throws Exception {
        node.snapshot();
    }

    @Override
    public void close() {
        node.close();
    }

    /** Copies a command and encodes a reply only where it must. {@code stored} has the codec of the state. */
    record Replica(TypedMachine<TypedMap.Change, Long, ?> map, io.balsa.raft.spi.StateMachine<Long> stored)
        implements StateMachine {
        Replica(TypedMachine<TypedMap.Change, Long, ?> map) {
            this(map, TypedNode.stateMachine(map));
        }

        @Override
        public byte[] apply(byte[] data, int offset, int length, boolean serializeResponse) {
            final byte[] command = length == data.length ? data : Arrays.copyOfRange(data, offset, offset + length);
            final Long reply = map.apply(COMMANDS.decode(command));
            return serializeResponse ? Codec.LONG.encode(reply) : null;
        }

        @Override
        public void readContentFrom(DataInput in) throws IOException {
            final ByteArrayOutputStream state = new ByteArrayOutputStream();
            for (byte[] piece = JgroupsMember.readState(in); piece.length > 0; piece = JgroupsMember.readState(in)) {
                state.write(piece);
            }
            stored.restore(new ByteArrayInputStream(state.toByteArray()));
        }

        @Override
        public void writeContentTo(DataOutput out) throws IOException {
            stored.freeze().orElseThrow().writeTo(new Pieces(out));
            out.writeInt(0);
        }
    }

    /** Puts its length before each write, so that a state goes straight into the peer's own buffer. */
    private static final class Pieces extends OutputStream {
        private final DataOutput out;

        Pieces(DataOutput out) {
            this.out = out;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (length > 0) { // a length of 0 ends the state
                out.writeInt(length);
                out.write(bytes, offset, length);
            }
        }
    }
}
