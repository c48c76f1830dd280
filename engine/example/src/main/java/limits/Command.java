package limits;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.raft.spi.Codec;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads and writes a command in place, as a flyweight: an account, an amount and an operation. */
final class Command {
    /** Names what a command does. The log stores the ordinal, so new constants go to the end. */
    enum Operation {
        /** Adds the amount to the account's limit, and opens the account if it is new. */
        GRANT,
        /** Subtracts the amount, if the limit covers it. */
        SPEND,
        /** Removes the account, and ignores the amount. */
        CLOSE
    }

    static final int LENGTH = 17;
    /** Keeps malformed commands of remote clients out of the log, and so also the operations of a later release. */
    static final Codec<byte[]> CODEC = Codec.of(bytes -> bytes, bytes -> bytes, Command::requireWellFormed);

    private static final int ACCOUNT = 0;
    private static final int AMOUNT = 8;
    private static final int OPERATION = 16;
    private static final Operation[] OPERATIONS = Operation.values(); // values() allocates

    private final DirectBuffer bytes = new UnsafeBuffer();

    static void write(MutableDirectBuffer target, Operation operation, long account, long amount) {
        target.putLong(ACCOUNT, account, LITTLE_ENDIAN);
        target.putLong(AMOUNT, amount, LITTLE_ENDIAN);
        target.putByte(OPERATION, (byte) operation.ordinal());
    }

    static byte[] encode(Operation operation, long account, long amount) {
        final byte[] command = new byte[LENGTH];
        write(new UnsafeBuffer(command), operation, account, amount);
        return command;
    }

    /** Points this flyweight at a command, and returns whether that is well formed. Only then may it be read. */
    boolean tryWrap(DirectBuffer buffer, int offset, int length) {
        if (length != LENGTH) {
            return false;
        }
        bytes.wrap(buffer, offset, length);
        return Byte.toUnsignedInt(bytes.getByte(OPERATION)) < OPERATIONS.length && amount() >= 0;
    }

    long account() {
        return bytes.getLong(ACCOUNT, LITTLE_ENDIAN);
    }

    long amount() {
        return bytes.getLong(AMOUNT, LITTLE_ENDIAN);
    }

    Operation operation() {
        return OPERATIONS[bytes.getByte(OPERATION)];
    }

    private static byte[] requireWellFormed(byte[] command) {
        if (!new Command().tryWrap(new UnsafeBuffer(command), 0, command.length)) {
            throw new IllegalArgumentException(
                "malformed command: send " + LENGTH + " bytes, with a known operation and an amount of 0 or more");
        }
        return command;
    }
}
