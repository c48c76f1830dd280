package io.balsa.kv;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Reports the bytes that pass through a stream as one phase of a task. */
final class ByteMeter {
    private final Progress progress;
    private final String phase;
    private final long total;
    private long done;

    ByteMeter(Progress progress, String phase, long total) {
        this.progress = progress;
        this.phase = phase;
        this.total = total;
    }

    InputStream reading(InputStream source) {
        return new FilterInputStream(source) {
            @Override
            public int read() throws IOException {
                final int value = in.read();
                add(value < 0 ? 0 : 1);
                return value;
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                final int count = in.read(bytes, offset, length);
                add(Math.max(0, count));
                return count;
            }
        };
    }

    OutputStream writing(OutputStream sink) {
        return new FilterOutputStream(sink) {
            @Override
            public void write(int value) throws IOException {
                out.write(value);
                add(1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
                add(length);
            }
        };
    }

    private void add(int bytes) {
        done += bytes;
        progress.report(phase, done, total);
    }
}
