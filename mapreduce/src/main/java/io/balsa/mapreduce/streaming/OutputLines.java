package io.balsa.mapreduce.streaming;

import java.util.Arrays;

import io.balsa.mapreduce.ByteBuilder;
import io.balsa.mapreduce.data.scope.Ending;
import io.balsa.mapreduce.task.TaskFailed;

/** Cuts a command's output into lines. Only {@code \n} ends a line; all other bytes belong to it. */
final class OutputLines implements Command.Output {
    /** Takes a line without its end. The array never changes afterwards, so a key may stay in it. */
    @FunctionalInterface
    interface Receiver {
        void line(byte[] bytes, int from, int to);
    }

    private final String command;
    private final long longest;
    private final Receiver receiver;
    private final ByteBuilder begun = new ByteBuilder(1 << 8);

    /** @param command its name, for messages */
    OutputLines(String command, long longest, Receiver receiver) {
        this.command = command;
        this.longest = longest;
        this.receiver = receiver;
    }

    /** Returns the index of the first such byte, or {@code to}. */
    static int indexOf(char wanted, byte[] bytes, int from, int to) {
        int at = from;
        while (at < to && bytes[at] != wanted) {
            at++;
        }
        return at;
    }

    @Override
    public void take(byte[] bytes) {
        for (int from = 0; from < bytes.length;) {
            final int to = indexOf('\n', bytes, from, bytes.length);
            if (begun.length() + (long) (to - from) > longest) {
                throw new Ending(new TaskFailed(command + " wrote a line of more than " + longest
                    + " bytes; give tasks more memory", null));
            }
            if (to < bytes.length && begun.length() == 0) {
                receiver.line(bytes, from, to);
            } else {
                begun.append(bytes, from, to - from);
                if (to < bytes.length) {
                    end();
                }
            }
            from = to + 1;
        }
    }

    @Override
    public void end() {
        if (begun.length() > 0) {
            receiver.line(Arrays.copyOf(begun.array(), begun.length()), 0, begun.length());
            begun.truncate(0);
        }
    }
}
