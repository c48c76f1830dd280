package io.balsa.raft.internal.snapshot;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Runs a check before, during and after a view's write, and fails the write if the check throws
 * {@link StorageException}. The view never sees that exception, since it might wrap it and so fail the member. Its
 * further bytes are dropped instead.
 */
@NullMarked
public final class CheckedWrite extends FilterOutputStream {
    private static final int CHECK_EVERY_BYTES = 8 << 20;

    private final Runnable check;
    private long uncheckedBytes;
    private @Nullable StorageException refusal;

    private CheckedWrite(OutputStream file, Runnable check) {
        super(file);
        this.check = check;
    }

    public static StateMachine.View of(StateMachine.View view, Runnable check) {
        return file -> {
            check.run();
            final CheckedWrite checked = new CheckedWrite(file, check);
            view.writeTo(checked);
            if (checked.refusal != null) {
                throw checked.refusal;
            }
            check.run();
        };
    }

    @Override
    public void write(int value) throws IOException {
        if (admits(1)) {
            out.write(value);
        }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        int done = 0;
        while (done < length) {
            final int part = Math.min(length - done, CHECK_EVERY_BYTES);
            if (admits(part)) {
                out.write(bytes, offset + done, part);
            }
            done += part;
        }
    }

    private boolean admits(int bytes) {
        uncheckedBytes += bytes;
        if (uncheckedBytes > CHECK_EVERY_BYTES && refusal == null) {
            uncheckedBytes = bytes;
            try {
                check.run();
            } catch (StorageException e) {
                refusal = e;
            }
        }
        return refusal == null;
    }
}
