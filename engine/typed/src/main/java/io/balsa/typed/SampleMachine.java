package io.balsa.typed;

import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.spi.StateMachine;
import io.balsa.typed.internal.codec.CborOutput;

/** Counts the sample commands with which a JVM's warm-up exercises the record codec. */
final class SampleMachine implements TypedMachine<SampleMachine.Command, Long, Long> {
    private long count;

    sealed interface Command {}

    record Sample(long number, int amount, String text) implements Command {
    }

    /** Returns a new instance, with the codecs and sessions that {@link TypedNode} gives a program's state machine. */
    static StateMachine<Long> withSessions() {
        final EncodedMachine<Command, Long, Long> encoded = EncodedMachine.of(new SampleMachine());
        return ExactlyOnce.of(encoded, encoded.replies());
    }

    static byte[] command(int number) {
        return EncodedMachine.of(new SampleMachine()).commands()
            .encodeExact(new Sample(number, number, "a text whose length takes a byte of its own"), new CborOutput());
    }

    @Override
    public Long apply(Command command) {
        return ++count;
    }

    @Override
    public Long snapshot() {
        return count;
    }

    @Override
    public void restore(Long state) {
        count = state;
    }
}
