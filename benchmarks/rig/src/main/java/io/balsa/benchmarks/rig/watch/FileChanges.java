package io.balsa.benchmarks.rig.watch;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

import io.balsa.benchmarks.rig.watch.Incident.Cause;

/** Notices new segments, deleted segments and snapshots of all systems by the names of their files. */
public final class FileChanges implements Closeable {
    /** Balsa, Aeron's archive, RocksDB and Ratis, in this order. jgroups-raft has a single file. */
    private static final Pattern NEW_SEGMENT =
        Pattern.compile(".*\\.cq4|\\d+-[1-9]\\d*\\.rec|\\d+\\.log|log_inprogress_\\d+");
    /** Ratis renames a segment when it is full. */
    private static final Pattern OLD_SEGMENT = Pattern.compile(".*\\.cq4|.*\\.rec|\\d+\\.log|log_\\d+-\\d+");
    /** Balsa, Aeron (a new recording each for service and consensus module), SOFAJRaft, Ratis and jgroups-raft. */
    private static final Pattern SNAPSHOT =
        Pattern.compile(".*\\.snapshot|\\d*[13579]-0\\.rec|snapshot_\\d+|snapshot\\.\\d+_\\d+|state_snapshot\\.raft");
    private static final long TIMEOUT_MS = 100;

    private final WatchService service;

    /** Watches the directories that lie under {@code root} now. */
    FileChanges(Path root) throws IOException {
        service = root.getFileSystem().newWatchService();
        watch(root);
    }

    private void watch(Path directory) throws IOException {
        try (DirectoryStream<Path> inner = Files.newDirectoryStream(directory, Files::isDirectory)) {
            directory.register(service, ENTRY_CREATE, ENTRY_DELETE);
            for (Path next : inner) {
                watch(next);
            }
        } catch (NoSuchFileException gone) {
            // the nodes are running, and delete their old snapshots
        }
    }

    public static Optional<Cause> meaning(String name, boolean created) {
        if (!created) {
            return OLD_SEGMENT.matcher(name).matches() ? Optional.of(Cause.DELETION) : Optional.empty();
        }
        if (SNAPSHOT.matcher(name).matches()) {
            return Optional.of(Cause.SNAPSHOT);
        }
        return NEW_SEGMENT.matcher(name).matches() ? Optional.of(Cause.SEGMENT) : Optional.empty();
    }

    /** Waits briefly for changes, and passes them on. */
    void poll(Consumer<Incident> incidents) throws InterruptedException {
        final WatchKey key = service.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        if (key != null) {
            for (WatchEvent<?> event : key.pollEvents()) {
                meaning(String.valueOf(event.context()), ENTRY_CREATE.equals(event.kind()))
                    .ifPresent(cause -> incidents.accept(Incident.ended(cause, System.nanoTime(), 0)));
            }
            key.reset();
        }
    }

    @Override
    public void close() throws IOException {
        service.close();
    }
}
