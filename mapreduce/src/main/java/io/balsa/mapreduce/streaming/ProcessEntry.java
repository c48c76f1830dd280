package io.balsa.mapreduce.streaming;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A live process, as Linux's /proc shows it.
 *
 * @param active  whether it computes, or waits for a processor or a disk
 * @param ticks   the processor time of it and of the children that it has waited for, in hundredths of a second
 * @param started when it began, in the same unit since the system's start
 */
record ProcessEntry(long pid, long session, boolean active, long ticks, long started) {
    static final boolean AVAILABLE = Files.isDirectory(Path.of("/proc/self/fd"));

    private static final Path PROC = Path.of("/proc");
    private static final int SHOWN_BYTES = 80;
    // Fields of the file "stat", counted from behind the program's name.
    private static final int STATE = 0;
    private static final int SESSION = 3;
    private static final int FIRST_TIME = 11;
    private static final int LAST_TIME = 14;
    private static final int STARTED = 19;

    /** Lists the processes whose pids exceed a number. */
    static List<ProcessEntry> above(long pid) {
        return names(PROC).filter(name -> Character.isDigit(name.charAt(0))).map(Long::valueOf)
            .filter(other -> other > pid).flatMap(other -> read(other).stream()).toList();
    }

    /** Returns the pid that the system gave out last; 0 if that is unknown. */
    static long newestPid() {
        try {
            final String load = Files.readString(PROC.resolve("loadavg"), ISO_8859_1).strip();
            return Long.parseLong(load.substring(load.lastIndexOf(' ') + 1));
        } catch (final IOException | NumberFormatException e) {
            return 0;
        }
    }

    static Path openFiles(long pid) {
        return PROC.resolve(pid + "/fd");
    }

    private static Stream<String> names(Path folder) {
        return Stream.of(Objects.requireNonNullElse(folder.toFile().list(), new String[0]));
    }

    static Optional<ProcessEntry> read(long pid) {
        final String stat;
        try {
            stat = Files.readString(PROC.resolve(pid + "/stat"), ISO_8859_1);
        } catch (final IOException gone) {
            return Optional.empty();
        }
        final String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", STARTED + 2);
        if (fields.length <= STARTED || fields[STATE].equals("Z")) {
            return Optional.empty();
        }
        return Optional.of(new ProcessEntry(pid, Long.parseLong(fields[SESSION]), "RD".contains(fields[STATE]),
            IntStream.rangeClosed(FIRST_TIME, LAST_TIME).mapToLong(time -> Long.parseLong(fields[time])).sum(),
            Long.parseLong(fields[STARTED])));
    }

    /** Returns whether it holds the writing end of a pipe; false for a process of another account. */
    boolean writesTo(Path pipe) {
        final Path files = openFiles(pid);
        return names(files).map(files::resolve).anyMatch(file -> {
            try {
                return Files.readSymbolicLink(file).equals(pipe) && Files
                    .getPosixFilePermissions(file, LinkOption.NOFOLLOW_LINKS).contains(PosixFilePermission.OWNER_WRITE);
            } catch (final IOException closed) {
                return false;
            }
        });
    }

    /** Returns the pid and the start of the command line, for messages. */
    String describe() {
        try (InputStream line = Files.newInputStream(PROC.resolve(pid + "/cmdline"))) {
            return pid + " (" + ErrorLines.shortened(new String(line.readNBytes(SHOWN_BYTES), UTF_8)).strip() + ")";
        } catch (final IOException gone) {
            return Long.toString(pid);
        }
    }

    void kill() {
        ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly);
    }
}
