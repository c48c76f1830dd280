package io.balsa.raft.internal.snapshot;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.internal.thread.Stop;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;

/**
 * Stands between a snapshot's file and the state machine that reads or writes it. An interrupt flag that the state
 * machine has set would close the file at the next byte, so it is cleared before.
 */
public final class StateStreams {
    private StateStreams() {
    }

    /** Returns the stream for a restore. Closing it leaves {@code file} open, so that the rest can be counted. */
    public static InputStream reading(InputStream file) {
        return new Reading(file);
    }

    /** {@code onViewFailure} runs before an exception that the view has caused, and not the file. */
    static StateMachine.View writing(StateMachine.View view, Runnable onViewFailure) {
        return file -> {
            final Writing out = new Writing(file);
            try {
                view.writeTo(out);
            } catch (IOException e) {
                if (out.isInFile) {
                    throw e;
                }
                onViewFailure.run();
                throw new StorageException("the state machine could not write its state (" + Stop.oneLine(e)
                    + "); the log stays as it is, fix the state machine's view", e);
            } catch (RuntimeException e) {
                if (!out.isInFile) {
                    onViewFailure.run();
                }
                throw e;
            } finally {
                NodeThread.leaveUserCode();
            }
        };
    }

    private static final class Reading extends FilterInputStream {
        Reading(InputStream file) {
            super(file);
        }

        @Override
        public int read() throws IOException {
            NodeThread.leaveUserCode();
            try {
                return in.read();
            } finally {
                NodeThread.enterUserCode();
            }
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            NodeThread.leaveUserCode();
            try {
                return in.read(bytes, offset, length);
            } finally {
                NodeThread.enterUserCode();
            }
        }

        @Override
        public long skip(long count) throws IOException {
            NodeThread.leaveUserCode();
            try {
                return in.skip(count);
            } finally {
                NodeThread.enterUserCode();
            }
        }

        @Override
        public void close() {
            // The file belongs to the caller of the restore.
        }
    }

    /** Runs only on the node's own snapshot threads. */
    private static final class Writing extends FilterOutputStream {
        /** Stays set when the file throws, which tells a failing disk from a failing view. */
        private boolean isInFile;

        Writing(OutputStream file) {
            super(file);
        }

        @Override
        public void write(int value) throws IOException {
            NodeThread.leaveUserCode();
            isInFile = true;
            out.write(value);
            isInFile = false;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            NodeThread.leaveUserCode();
            isInFile = true;
            out.write(bytes, offset, length);
            isInFile = false;
        }

        @Override
        public void flush() throws IOException {
            isInFile = true;
            out.flush();
            isInFile = false;
        }
    }
}
