package io.balsa.kv.cli;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

import io.balsa.node.shared.ExitStatus;

/** Writes to standard output, and remembers the last write error, which {@link PrintStream} would swallow. */
final class Stdout extends OutputStream {
    private static final int BUFFER_BYTES = 8 << 10;

    private final OutputStream descriptor;
    private volatile IOException failure;

    Stdout(OutputStream descriptor) {
        this.descriptor = descriptor;
    }

    /** Redirects {@link System#out} through a new instance, and returns that. */
    static Stdout install() {
        final Stdout stdout = new Stdout(new FileOutputStream(FileDescriptor.out));
        System.setOut(new PrintStream(new BufferedOutputStream(stdout, BUFFER_BYTES), false, StandardCharsets.UTF_8));
        return stdout;
    }

    @Override
    public void write(int part) throws IOException {
        write(new byte[] {(byte) part}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            descriptor.write(bytes, offset, length);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /**
     * Flushes the output, and returns the exit status of the process. That is the command's {@code status}, unless its
     * answer could not be written: then it prints an error and returns {@link ExitStatus#FAILED}.
     */
    int finish(int status) {
        System.out.flush();
        if (failure == null || (status != ExitStatus.OK && status != ExitStatus.NEGATIVE)) {
            return status;
        }
        Messages.error("the answer could not be written to standard output: " + failure.getMessage());
        return ExitStatus.FAILED;
    }
}
