package io.balsa.mapreduce.data;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

import io.balsa.mapreduce.data.input.InputPlan;
import io.balsa.mapreduce.data.segment.Segment;
import io.balsa.mapreduce.data.segment.SegmentIndex;
import io.balsa.mapreduce.task.InputSize;
import io.balsa.mapreduce.task.JobFiles;
import io.balsa.mapreduce.task.MapInput;

/**
 * Stands for an {@link InputPlan} that lies in its job's folder, so that no list of files has to fit a log entry or a
 * coordinator's heap. The file holds each map's {@linkplain MapInput#encode input}, and a {@link SegmentIndex}.
 *
 * @param maps     how many maps the job has
 * @param length   of the file without its index
 * @param checksum of the file, and part of its name: a job that is submitted twice keeps its first plan
 * @param indexed  whether each map writes one indexed file, or one file for each reduce as the lab asks
 */
public record StoredPlan(int maps, long length, int checksum, boolean indexed, InputSize input) {
    /** How many maps the messages of a coordinator can count. */
    public static final int MAX_MAPS = 65_534;

    /** @throws IllegalArgumentException if a number is impossible */
    public StoredPlan {
        if (maps < 1 || maps > MAX_MAPS || length < 0) {
            throw new IllegalArgumentException("a plan of " + maps + " maps in " + length + " bytes");
        }
    }

    /**
     * Writes a plan into its job's folder.
     *
     * @param durable whether the job outlives a loss of power, so that the plan must as well
     */
    public static StoredPlan write(InputPlan plan, long jobId, boolean durable) throws IOException {
        final Path folder = JobFiles.makeWorkDir(JobFiles.submittedDir(plan.spec(), jobId));
        final Path written = Files.createFile(folder.resolve("plan." + System.nanoTime()));
        final StoredPlan stored;
        try (FileChannel file = FileChannel.open(written, StandardOpenOption.WRITE)) {
            final List<Segment> segments = new ArrayList<>();
            for (final MapInput input : plan.maps()) {
                final ByteBuffer bytes = ByteBuffer.wrap(input.encode());
                segments.add(new Segment(file.position(), bytes.remaining(), crc(bytes.array())));
                while (bytes.hasRemaining()) {
                    file.write(bytes);
                }
            }
            stored = new StoredPlan(segments.size(), file.position(), SegmentIndex.append(file, segments),
                !plan.spec().lab(), new InputSize(plan.files(), plan.bytes()));
            if (durable) {
                file.force(true);
            }
        }
        Files.move(written, folder.resolve(JobFiles.plan(stored.checksum)), StandardCopyOption.ATOMIC_MOVE);
        if (durable) {
            OutputFolder.of(folder).force();
            OutputFolder.of(folder.getParent()).force();
        }
        return stored;
    }

    /**
     * Reads what one map is to read.
     *
     * @throws IOException if the plan is missing or damaged
     */
    public MapInput read(Path jobFolder, int map) throws IOException {
        final Path file = jobFolder.resolve(JobFiles.plan(checksum));
        final Segment segment = SegmentIndex.find(file, length, checksum, map);
        final byte[] bytes = SegmentIndex.read(file, segment.position(), Math.toIntExact(segment.bytes())).array();
        if (crc(bytes) != segment.crc()) {
            throw new IOException(file + " has a part whose checksum does not fit");
        }
        return MapInput.decode(bytes);
    }

    private static int crc(byte[] bytes) {
        final CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
