package io.balsa.mapreduce.spark;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.code.Copies;
import io.balsa.mapreduce.code.ReadOnlyCopies;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.internal.Locations;
import io.balsa.mapreduce.streaming.SideFiles;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.Trees;
import org.apache.spark.SparkFiles;
import org.apache.spark.api.java.JavaSparkContext;

/**
 * Carries a job's jars and side files to the executors, as they were at submission. They travel in one archive, which
 * is named by its content: Spark keeps a file until its context stops, and refuses other bytes under a known name.
 *
 * @param name  of the archive among Spark's files; empty if the job has nothing to carry
 * @param jars  their paths in the archive
 * @param files the paths of the side files in the archive, by their names
 */
record Bundle(String name, List<String> jars, Map<String, String> files) implements Serializable {
    private static final LocalDateTime ANY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    /**
     * Packs the files of a job and gives them to Spark.
     *
     * @throws InvalidJobException if one cannot be copied
     */
    static Bundle send(JobSpec spec, Storage storage, JavaSparkContext context) throws IOException {
        if (spec.jars().isEmpty() && spec.files().isEmpty()) {
            return new Bundle("", List.of(), Map.of());
        }
        final Path sent = Files.createDirectories(Path.of(SparkFiles.get("balsa-sent")).toAbsolutePath().normalize());
        final Path scratch = Files.createTempDirectory(sent, "packing-");
        try {
            final Path content = Files.createDirectory(scratch.resolve("content"));
            final Copies copies = new Copies(content, false);
            final List<String> jars = new ArrayList<>();
            final Map<String, String> files = new TreeMap<>();
            try {
                final List<String> local = new ArrayList<>();
                for (final String jar : spec.jars()) {
                    local.add(fetched(jar, storage, scratch));
                }
                copies.jars(local).forEach(copy -> jars.add(content.relativize(Path.of(copy)).toString()));
                for (final Map.Entry<String, String> file : spec.files().entrySet()) {
                    final String copy = copies.sideFile(file.getKey(), fetched(file.getValue(), storage, scratch));
                    files.put(file.getKey(), content.relativize(Path.of(copy)).toString());
                }
            } catch (final IOException e) {
                throw new InvalidJobException(Causes.of(e), e);
            }
            final Path packed = scratch.resolve("archive");
            final String name = "balsa-" + pack(content, packed);
            context.addFile(Files.move(packed, sent.resolve(name), StandardCopyOption.ATOMIC_MOVE).toString());
            return new Bundle(name, jars, files);
        } finally {
            Trees.deleteQuietly(scratch);
        }
    }

    private static String fetched(String location, Storage storage, Path scratch) throws IOException {
        if (Locations.isLocal(location)) {
            return location;
        }
        final Path copy = Files.createTempDirectory(scratch, "fetched-").resolve(Path.of(location).getFileName());
        storage.fetch(location, copy);
        return copy.toString();
    }

    /** Returns the digest of the archive. */
    private static String pack(Path content, Path archive) throws IOException {
        final MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
        try (Stream<Path> files = Files.walk(content); ZipOutputStream zip = new ZipOutputStream(
            new DigestOutputStream(new BufferedOutputStream(Files.newOutputStream(archive)), digest))) {
            zip.setLevel(Deflater.NO_COMPRESSION);
            for (final Path file : files.skip(1).sorted().toList()) {
                final ZipEntry entry = new ZipEntry(content.relativize(file) + (Files.isDirectory(file) ? "/" : ""));
                entry.setTimeLocal(ANY_TIME);
                zip.putNextEntry(entry);
                if (!entry.isDirectory()) {
                    Files.copy(file, zip);
                }
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /** Returns the job with the copies that this process has, which the first call unpacks. */
    JobSpec open(JobSpec spec) throws IOException {
        if (name.isEmpty()) {
            return spec;
        }
        final Path folder = unpack(Path.of(SparkFiles.get(name)).toAbsolutePath().normalize(),
            SideFiles.needReadOnlyCopies(spec) ? files.values() : List.of());
        final Map<String, String> copies = new TreeMap<>();
        files.forEach((as, file) -> copies.put(as, folder.resolve(file).toString()));
        return spec.withCopies(jars.stream().map(jar -> folder.resolve(jar).toString()).toList(), copies);
    }

    private static boolean hasChangedCopy(Path folder, Collection<String> readOnly) throws IOException {
        for (final String file : readOnly) {
            if (ReadOnlyCopies.firstChanged(folder.resolve(file)).isPresent()) {
                return true;
            }
        }
        return false;
    }

    private static synchronized Path unpack(Path archive, Collection<String> readOnly) throws IOException {
        Path folder = Path.of(archive + (readOnly.isEmpty() ? ".files" : ".sealed"));
        // Later jobs with the same files share the folder.
        for (int next = 1; hasChangedCopy(folder, readOnly); next++) {
            folder = Path.of(archive + ".sealed-" + next);
        }
        if (Files.isDirectory(folder)) {
            return folder;
        }
        final Path unfinished = Files.createTempDirectory(archive.getParent(), "balsa-unpacking-");
        try (ZipInputStream zip = new ZipInputStream(new BufferedInputStream(Files.newInputStream(archive)))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                final Path file = unfinished.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectory(file);
                } else {
                    Files.copy(zip, file);
                    final boolean unused = file.toFile().setExecutable(true); // as Copies does
                }
            }
            for (final String file : readOnly) {
                ReadOnlyCopies.protect(unfinished.resolve(file));
            }
            return Files.move(unfinished, folder, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Trees.deleteQuietly(unfinished);
        }
    }
}
