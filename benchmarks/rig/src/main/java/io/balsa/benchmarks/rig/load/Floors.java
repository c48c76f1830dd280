package io.balsa.benchmarks.rig.load;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.balsa.benchmarks.FloorFile;
import io.balsa.benchmarks.FloorWire;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;

/** What the disk and the wire take by themselves: nothing that is durable on a majority can be quicker. */
public final class Floors {
    private static final int FILE_BYTES = 64 << 20;
    private static final long MAX_NS = TimeUnit.MINUTES.toNanos(1);

    private Floors() {
    }

    /** Appends and forces {@code length} bytes, by three threads on a file each: three nodes on one disk. */
    public static Histogram files(Path dir, boolean mapped, int length, long warmNs, long measureNs)
        throws IOException, InterruptedException, ExecutionException {
        final Histogram all = new Histogram(MAX_NS, 3);
        try (Disks files = new Disks(dir, mapped)) {
            files.onEach(file -> repeat(() -> file.append(length), warmNs, measureNs)).forEach(all::add);
        }
        return all;
    }

    /** Gives each of the three nodes a file. */
    public static final class Disks implements Closeable {
        private final List<FloorFile> files = new ArrayList<>();

        private interface Work<T> {
            T on(FloorFile file) throws IOException;
        }

        public Disks(Path dir, boolean mapped) throws IOException {
            for (int id = 0; id < Subject.NODES; id++) {
                files.add(new FloorFile(dir.resolve("floor" + id), FILE_BYTES, FILE_BYTES, mapped));
            }
        }

        /** Runs an open loop in which an operation is done when two of the three files have it. */
        public Timeline atRate(int length, int perSecond, long ns) throws InterruptedException, ExecutionException {
            final long startNs = System.nanoTime() + Timeline.LEAD_NS;
            return Timeline.ofMajority(onEach(file -> batches(file, length, new Timeline(startNs, perSecond, ns))));
        }

        private <T> List<T> onEach(Work<T> work) throws InterruptedException, ExecutionException {
            final List<T> results = new ArrayList<>();
            try (ExecutorService threads = Executors.newFixedThreadPool(files.size())) {
                for (Future<T> one : files.stream().map(file -> threads.submit(() -> work.on(file))).toList()) {
                    results.add(one.get());
                }
            }
            return results;
        }

        @Override
        public void close() {
            CloseHelper.closeAll(files);
        }
    }

    /** Forces all operations that are due as one batch, and adds a round trip, again and again. */
    private static Timeline batches(FloorFile file, int length, Timeline timeline) throws IOException {
        try (FloorWire wire = new FloorWire(length)) {
            for (int done = 0; done < timeline.count();) {
                final long now = System.nanoTime();
                int due = done;
                while (due < timeline.count() && timeline.dueNs(due) - now <= 0 && due - done < FILE_BYTES / length) {
                    due++;
                }
                if (due == done) {
                    LockSupport.parkNanos(timeline.dueNs(done) - now);
                    continue;
                }
                file.append((due - done) * length);
                wire.roundTrip();
                for (final long endNs = System.nanoTime(); done < due; done++) {
                    timeline.answered(done, endNs);
                }
            }
        }
        return timeline;
    }

    /** Times datagrams of {@code length} bytes there and back. */
    public static Histogram udp(int length, long warmNs, long measureNs) throws IOException {
        try (FloorWire wire = new FloorWire(length)) {
            return repeat(wire::roundTrip, warmNs, measureNs);
        }
    }

    private interface Operation {
        void run() throws IOException;
    }

    private static Histogram repeat(Operation operation, long warmNs, long measureNs) throws IOException {
        final Histogram latencies = new Histogram(MAX_NS, 3);
        final long fromNs = System.nanoTime() + warmNs;
        final long toNs = fromNs + measureNs;
        for (long now = System.nanoTime(); now - toNs < 0;) {
            operation.run();
            final long end = System.nanoTime();
            if (end - fromNs >= 0) {
                latencies.recordValue(end - now);
            }
            now = end;
        }
        return latencies;
    }
}
