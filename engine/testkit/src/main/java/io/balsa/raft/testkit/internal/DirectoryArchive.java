package io.balsa.raft.testkit.internal;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Keeps directories of nodes in small files. A log is allocated ahead and so mostly zeros: only the blocks that hold
 * something else are stored, and only they are written when the directory is made again.
 * <pre>
 *   archive: file ..., ""                                  compressed with gzip, numbers are big-endian
 *   file:    path, length 8, block ..., -1 8
 *   block:   offset 8, 4,096 bytes, or as many as the file has there
 * </pre>
 */
public final class DirectoryArchive {
    private static final int BLOCK = 4096;
    private static final long NO_MORE_BLOCKS = -1;
    private static final String NO_MORE_FILES = "";

    private DirectoryArchive() {
    }

    /** Writes all files below {@code directory}; the same contents give the same bytes. */
    public static void pack(Path directory, OutputStream archive) throws IOException {
        final List<Path> files;
        try (Stream<Path> all = Files.walk(directory)) {
            files = all.filter(Files::isRegularFile).sorted().toList();
        }
        final GZIPOutputStream compressed = new GZIPOutputStream(archive);
        final DataOutputStream out = new DataOutputStream(compressed);
        for (final Path file : files) {
            out.writeUTF(directory.relativize(file).toString());
            pack(file, out);
        }
        out.writeUTF(NO_MORE_FILES);
        out.flush();
        compressed.finish();
    }

    private static void pack(Path file, DataOutputStream out) throws IOException {
        out.writeLong(Files.size(file));
        final byte[] zeros = new byte[BLOCK];
        try (InputStream in = Files.newInputStream(file)) {
            long offset = 0;
            for (byte[] block = in.readNBytes(BLOCK); block.length > 0; block = in.readNBytes(BLOCK)) {
                if (!Arrays.equals(block, 0, block.length, zeros, 0, block.length)) {
                    out.writeLong(offset);
                    out.write(block);
                }
                offset += block.length;
            }
        }
        out.writeLong(NO_MORE_BLOCKS);
    }

    /**
     * Recreates the archived files below {@code directory}.
     *
     * @throws IOException if a file cannot be written, or the archive is truncated or invalid
     */
    public static void unpack(InputStream archive, Path directory) throws IOException {
        final DataInputStream in = new DataInputStream(new GZIPInputStream(archive, 1 << 16));
        for (String name = in.readUTF(); !name.equals(NO_MORE_FILES); name = in.readUTF()) {
            final Path file = directory.resolve(name).normalize();
            if (!file.startsWith(directory.normalize())) {
                throw new IOException("the archive names a file outside its directory: " + name);
            }
            Files.createDirectories(file.getParent());
            unpack(in, file);
        }
    }

    private static void unpack(DataInputStream in, Path target) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(target.toFile(), "rw")) {
            file.setLength(in.readLong());
            for (long offset = in.readLong(); offset != NO_MORE_BLOCKS; offset = in.readLong()) {
                final byte[] block = in.readNBytes((int) Math.min(BLOCK, file.length() - offset));
                if (block.length < Math.min(BLOCK, file.length() - offset)) {
                    throw new EOFException("the archive ends within " + target.getFileName());
                }
                file.seek(offset);
                file.write(block);
            }
        }
    }
}
