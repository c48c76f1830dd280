package io.balsa.harness;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gives each of some folders an {@link EmulatedDisk}, for unchanged JVMs on 64-bit Linux. A preloaded library delays
 * {@code fsync}, {@code fdatasync}, {@code msync} and writes with {@code O_DSYNC} of the files under them, and then
 * makes the real call. For folders in memory, the delay is thus all that a force takes.
 *
 * <pre>
 * EmulatedDisks emulated = EmulatedDisks.create(scratch, scratch, folders);
 * Child member = launch.variables(emulated.variables()).start();
 * emulated.disks().get(leader).hang();
 * </pre>
 *
 * @param disks     in the order of their folders
 * @param variables put a process and its descendants on the disks
 */
public record EmulatedDisks(List<EmulatedDisk> disks, Map<String, String> variables) {
    private static final String VARIABLE = "EMULATED_DISKS";
    private static final String LIBRARY = "emulated-disks.so";

    /** Returns one line that says why this computer cannot emulate disks, or empty if it can. */
    public static Optional<String> obstacle() throws InterruptedException {
        return Files.isDirectory(Path.of("/proc/self/fd")) && Launch.of("cc", "--version").succeeds() ? Optional.empty()
            : Optional.of("emulated disks need Linux, and the program cc on the PATH: install gcc");
    }

    /**
     * Creates the folders, with disks that delay nothing yet.
     *
     * @param programs takes the library, so its file system must allow execution
     * @param memory   takes the file that all processes share; for a measurement it should lie in memory
     */
    public static EmulatedDisks create(Path programs, Path memory, List<Path> folders)
        throws IOException, InterruptedException {
        compile(programs);
        final Path file = Files.write(memory.resolve("emulated-disks"), new byte[folders.size() * EmulatedDisk.bytes()],
            StandardOpenOption.CREATE_NEW);
        final List<EmulatedDisk> disks = map(file);
        for (int i = 0; i < disks.size(); i++) {
            disks.get(i).cover(Files.createDirectories(folders.get(i)).toRealPath());
        }
        // LD_PRELOAD alone would split a path at its spaces.
        return new EmulatedDisks(disks, Map.of(VARIABLE, file.toAbsolutePath().toString(), "LD_PRELOAD", LIBRARY,
            "LD_LIBRARY_PATH", programs.toAbsolutePath().toString()));
    }

    /** Returns the disks that this process was started on, if any. */
    public static List<EmulatedDisk> inherited() throws IOException {
        final String file = System.getenv(VARIABLE);
        return file == null ? List.of() : map(Path.of(file));
    }

    private static void compile(Path programs) throws IOException, InterruptedException {
        final Path source = programs.resolve("disks.c");
        try (InputStream text = EmulatedDisks.class.getResourceAsStream("disks.c")) {
            Files.copy(text, source);
        }
        final Exit compiler =
            Launch.of("cc", "-O2", "-shared", "-fPIC", "-pthread", "-o", programs.resolve(LIBRARY), source).run();
        if (compiler.status() != 0) {
            throw new IOException("cc could not compile " + source + ": " + String.join(" ", compiler.lines()));
        }
    }

    private static List<EmulatedDisk> map(Path file) throws IOException {
        final List<EmulatedDisk> disks = new ArrayList<>();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            for (long at = 0; at < channel.size(); at += EmulatedDisk.bytes()) {
                disks.add(new EmulatedDisk(channel.map(FileChannel.MapMode.READ_WRITE, at, EmulatedDisk.bytes())));
            }
        }
        return List.copyOf(disks);
    }
}
