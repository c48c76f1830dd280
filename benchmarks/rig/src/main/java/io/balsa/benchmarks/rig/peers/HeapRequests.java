package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;

/** Asks a member's process, once, for the heap that it uses after a full collection. Request and answer are files. */
public final class HeapRequests {
    private static final long POLL_MS = 200;
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(1);

    private HeapRequests() {
    }

    /** Returns the used bytes of member {@code id}. The collection stops it, so ask after all loads. */
    public static long usedBytes(int id, Setting setting) throws IOException, InterruptedException {
        Files.createFile(request(id, setting));
        final long fromNs = System.nanoTime();
        while (!Files.exists(answer(id, setting))) {
            if (System.nanoTime() - fromNs > PATIENCE_NS) {
                throw new IOException("node " + id + " has not told its heap within a minute, see above");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
        }
        return Long.parseLong(Files.readString(answer(id, setting)));
    }

    /** Starts a thread that waits for the request to member {@code id}, and answers it. */
    static void follow(int id, Setting setting) {
        Thread.ofPlatform().daemon().name("heap-request").start(() -> {
            try {
                while (!Files.exists(request(id, setting))) {
                    TimeUnit.MILLISECONDS.sleep(POLL_MS);
                }
                System.gc();
                final long used = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
                Files.move(Files.writeString(request(id, setting), String.valueOf(used)), answer(id, setting),
                    StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException | InterruptedException e) {
                System.err.println("rig: node " + id + " cannot tell its heap: " + e);
            }
        });
    }

    private static Path request(int id, Setting setting) {
        return setting.memory().resolve("heap-request-" + id);
    }

    private static Path answer(int id, Setting setting) {
        return setting.memory().resolve("heap-bytes-" + id);
    }
}
