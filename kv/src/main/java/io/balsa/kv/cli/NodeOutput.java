package io.balsa.kv.cli;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.balsa.mmap.disk.OwnerOnly;

/** Writes every line of one node to its log file, and to the console those that need attention. */
final class NodeOutput implements Consumer<String> {
    /** A file of this size becomes {@code NAME.1}, in place of the former one. */
    static final long FULL_BYTES = 8 << 20;

    private static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final int id;
    private final Path file;
    private final InstantSource clock;
    private final Console console;
    private boolean fileFails;

    /**
     * Where the lines of all nodes are shown.
     *
     * @param isStopping while true, warnings count as routine: nodes that stop together miss each other
     */
    record Console(Consumer<String> out, boolean isVerbose, BooleanSupplier isStopping) {
    }

    NodeOutput(int id, Path file, InstantSource clock, Console console) {
        this.id = id;
        this.file = file;
        this.clock = clock;
        this.console = console;
    }

    @Override
    public void accept(String line) {
        final boolean isRoutine = line.startsWith(Routine.MARK);
        final String text =
            line.substring(isRoutine ? Routine.MARK.length() : 0).replace("balsa: balsa-" + id + ": ", "balsa: ");
        final boolean isKept = keep(text);
        if (!isKept || console.isVerbose || !(isRoutine || console.isStopping.getAsBoolean())) {
            console.out.accept("node " + id + ": " + text);
        }
    }

    private boolean keep(String text) {
        try {
            if (append(TIME.format(clock.instant()) + " " + text + "\n") >= FULL_BYTES) {
                Files.move(file, file.resolveSibling(file.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
            }
            fileFails = false;
        } catch (final IOException e) {
            if (!fileFails) {
                console.out.accept("balsa: " + file + " cannot be written (" + e + "), so all lines of node " + id
                    + " are shown here; check the disk's space and rights");
            }
            fileFails = true;
        }
        return !fileFails;
    }

    /** Returns the file's new size. Lines are rare, and opening it for each lets a user delete it at any time. */
    private long append(String line) throws IOException {
        try (FileChannel channel = OwnerOnly.open(file, CREATE, WRITE, APPEND)) {
            final ByteBuffer bytes = StandardCharsets.UTF_8.encode(line);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            return channel.size();
        }
    }
}
