package io.balsa.raft.testkit.internal;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.Simulation;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Serves as the simulator's built-in state machine. Each command is hashed into one of a few registers, and the reply
 * is that register's new value. So a lost, repeated or reordered command changes both the state and the replies.
 */
public final class Registers implements StateMachine<Long> {
    private static final int COUNT = 8;

    private final long[] registers = new long[COUNT];
    private long stateHash;

    /** Returns a simulation of this state machine. */
    public static Simulation<Long> simulation() {
        return Simulation.of(Registers::new, Registers::command);
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        final int register = length == 0 ? 0 : command.getByte(offset) & (COUNT - 1);
        registers[register] = Mix.in(registers[register], Mix.bytes(command, offset, length));
        stateHash = Mix.in(stateHash, registers[register] + register);
        return registers[register];
    }

    @Override
    public long stateHash() {
        return stateHash == NO_HASH ? 1 : stateHash;
    }

    @Override
    public Optional<View> freeze() {
        final long[] frozen = registers.clone();
        final long frozenHash = stateHash;
        return Optional.of(stream -> {
            final DataOutputStream out = new DataOutputStream(stream);
            for (final long register : frozen) {
                out.writeLong(register);
            }
            out.writeLong(frozenHash);
            final byte[] ballast = new byte[ballast(frozenHash)];
            for (int i = 0; i < ballast.length; i++) {
                ballast[i] = (byte) Mix.in(frozenHash, ballast.length - i);
            }
            out.write(ballast);
        });
    }

    @Override
    public void restore(InputStream state) throws IOException {
        final DataInputStream in = new DataInputStream(state);
        for (int i = 0; i < COUNT; i++) {
            registers[i] = in.readLong();
        }
        stateHash = in.readLong();
        final byte[] ballast = new byte[ballast(stateHash)];
        in.readFully(ballast);
        for (int i = ballast.length; i > 0; i--) {
            if (ballast[ballast.length - i] != (byte) Mix.in(stateHash, i)) {
                throw new IOException("the ballast differs, " + i + " bytes before its end");
            }
        }
        if (in.read() >= 0) {
            throw new IOException("the state of " + COUNT + " registers goes on after its end");
        }
    }

    /** Returns the length of a snapshot's padding, which makes some transfers take one message and others hundreds. */
    private static int ballast(long stateHash) {
        final int dice = (int) (stateHash >>> 32);
        return (dice & 3) == 0 ? dice >>> 2 & 0x7FFF : dice >>> 2 & 0x7F;
    }

    /** Draws a command. Most are tiny, some are empty, and a few approach {@code maxLength}. */
    public static byte[] command(RandomGenerator random, long number, int maxLength) {
        final int dice = random.nextInt(100);
        final int length;
        if (dice < 3) {
            length = random.nextInt(8);
        } else if (dice < 90) {
            length = 8 + random.nextInt(56);
        } else if (dice < 98) {
            length = 8 + random.nextInt(Math.min(4096, maxLength) - 7);
        } else {
            length = maxLength - random.nextInt(maxLength / 2);
        }
        final byte[] command = new byte[length];
        if (length >= Long.BYTES) {
            new UnsafeBuffer(command).putLong(0, number);
            for (int i = Long.BYTES; i < Math.min(length, 64); i++) {
                command[i] = (byte) random.nextInt();
            }
            command[length - 1] = (byte) number;
        }
        return command;
    }
}
