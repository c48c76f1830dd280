package io.balsa.mapreduce.streaming;

import java.util.Arrays;

/** Turns {@code \r\n} and a lone {@code \r} in a command's output into {@code \n}: all three end a line on Hadoop. */
final class LineEnds implements Command.Output {
    private final Command.Output next;
    private boolean afterReturn;

    LineEnds(Command.Output next) {
        this.next = next;
    }

    @Override
    public void take(byte[] bytes) {
        int length = afterReturn ? 0 : OutputLines.indexOf('\r', bytes, 0, bytes.length);
        for (int at = length; at < bytes.length; at++) {
            final byte read = bytes[at];
            if (read != '\n' || !afterReturn) {
                bytes[length++] = read == '\r' ? (byte) '\n' : read;
            }
            afterReturn = read == '\r';
        }
        if (length > 0) {
            next.take(length == bytes.length ? bytes : Arrays.copyOf(bytes, length));
        }
    }

    @Override
    public void end() {
        next.end();
    }
}
