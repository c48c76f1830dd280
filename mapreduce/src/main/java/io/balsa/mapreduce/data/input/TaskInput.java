package io.balsa.mapreduce.data.input;

import java.io.IOException;
import java.io.InputStream;

import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.raft.shared.Causes;

/** Reads a file for a task: lets other tasks compute while the disk works, and names the file if it cannot be read. */
final class TaskInput {
    private final InputStream in;
    private final boolean computes;
    private final String file;
    private final TaskControl control;

    /** @param computes whether reading is work and no waiting, as unpacking is */
    TaskInput(InputStream in, boolean computes, String file, TaskControl control) {
        this.in = in;
        this.computes = computes;
        this.file = file;
        this.control = control;
    }

    /** Returns how many bytes were read, -1 at the end. */
    int read(byte[] bytes, int offset, int length) throws IOException {
        try {
            return computes ? in.read(bytes, offset, length) : control.blocking(() -> in.read(bytes, offset, length));
        } catch (final IOException e) {
            throw unreadable(file, e);
        } catch (final RuntimeException e) {
            throw e;
        } catch (final Exception e) {
            throw new IOException("reading was interrupted: " + Causes.of(e), e);
        }
    }

    static IOException unreadable(String file, IOException e) {
        return new IOException("input " + file + " cannot be read: " + Reason.of(e), e);
    }
}
