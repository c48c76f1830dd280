package io.balsa.kv.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;

import io.balsa.cli.UsageException;
import io.balsa.kv.data.Limits;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.spi.RaftException;

/** Keys and values are bytes; a command line is text. */
final class Arguments {
    private static final char UNDECODABLE = '\uFFFD';

    private Arguments() {
    }

    static boolean isStdin(Path file) {
        return Set.of("-", "/dev/stdin", "/dev/fd/0").contains(file.toString());
    }

    static byte[] key(String argument) {
        // The JVM decodes arguments by the locale, which kv/bin/balsa makes one of UTF-8, and puts this mark where it
        // could not: the bytes are lost.
        if (argument.indexOf(UNDECODABLE) >= 0) {
            throw new UsageException("an argument is not UTF-8 text; give the value as - on standard input");
        }
        return argument.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns all bytes of standard input. */
    static byte[] stdin() {
        try {
            return read(System.in, "standard input");
        } catch (final IOException e) {
            throw new RaftException("standard input cannot be read: " + Causes.of(e), e);
        }
    }

    /** Returns all bytes of a file or pipe. */
    static byte[] valueIn(Path file) {
        if (isStdin(file)) {
            return stdin();
        }
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, file.toString());
        } catch (final IOException e) {
            throw new UsageException(file + " cannot be read: " + Causes.of(e));
        }
    }

    private static byte[] read(InputStream in, String source) throws IOException {
        final byte[] bytes = new byte[Limits.VALUE_BYTES + 1];
        final int length = in.readNBytes(bytes, 0, bytes.length);
        if (length > Limits.VALUE_BYTES) {
            throw new UsageException(
                source + " is too long for a value, the limit is " + Limits.VALUE_BYTES + " bytes");
        }
        return Arrays.copyOf(bytes, length);
    }
}
