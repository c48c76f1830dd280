package io.balsa.mapreduce.data.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.SystemPaths;

/** Reads input from the file system of this machine. */
final class LocalFiles implements InputFiles {
    private static final String BASIC = "size,lastModifiedTime,isDirectory,isRegularFile,isSymbolicLink";
    private static final String ATTRIBUTES = FileSystems.getDefault().supportedFileAttributeViews().contains("unix")
        ? "unix:ino,ctime," + BASIC : BASIC;
    private static final int MAX_NAME_LENGTH = 255;
    private static final FileTime NEVER = FileTime.fromMillis(0);

    @Override
    public Optional<Status> status(String name) throws IOException {
        final Path path = path(name);
        try {
            return Optional.of(status(path));
        } catch (final NoSuchFileException e) {
            return Optional.empty();
        } catch (final FileSystemException e) {
            if (isImpossible(path)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** ENOTDIR and ENAMETOOLONG have no exceptions of their own, and a glob may well cause them. */
    private static boolean isImpossible(Path path) {
        for (Path part = path; part.getParent() != null; part = part.getParent()) {
            if (part.getFileName().toString().getBytes(StandardCharsets.UTF_8).length > MAX_NAME_LENGTH
                || Files.isRegularFile(part.getParent())) {
                return true;
            }
        }
        return false;
    }

    private static Status status(Path path) throws IOException {
        final Map<String, Object> own = Files.readAttributes(path, ATTRIBUTES, LinkOption.NOFOLLOW_LINKS);
        final boolean link = (Boolean) own.get("isSymbolicLink");
        final Map<String, Object> file = link ? Files.readAttributes(path, ATTRIBUTES) : own;
        final Kind kind = (Boolean) file.get("isRegularFile") ? Kind.FILE
            : (Boolean) file.get("isDirectory") ? Kind.FOLDER : Kind.STREAM;
        return new Status(simplified(path).toString(), kind, link, (Long) file.get("size"),
            nanos(file.get("lastModifiedTime")), (Long) file.getOrDefault("ino", 0L),
            nanos(file.getOrDefault("ctime", NEVER)));
    }

    private static long nanos(Object time) {
        return ((FileTime) time).to(TimeUnit.NANOSECONDS);
    }

    @Override
    public List<Status> list(String folder) throws IOException {
        final List<Status> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(path(folder))) {
            for (final Path entry : entries) {
                found.add(entry(entry));
            }
        } catch (final DirectoryIteratorException e) {
            throw e.getCause();
        }
        return found;
    }

    /** A bad entry matters only to a job that asks for it. */
    private static Status entry(Path entry) throws IOException {
        try {
            return isText(entry) ? status(entry) : new Status(entry.toString(), Kind.MISNAMED, 0, 0);
        } catch (final IOException e) {
            if (FileFailures.isOfProcess(e)) {
                throw e;
            }
            return new Status(entry.toString(), Kind.UNREADABLE, 0, 0);
        }
    }

    /** A channel ends when its thread is interrupted; a plain stream would read on. */
    @Override
    public InputStream open(String file, long position) throws IOException {
        final FileChannel channel = FileChannel.open(path(file), StandardOpenOption.READ);
        try {
            return Channels.newInputStream(position == 0 ? channel : channel.position(position));
        } catch (final IOException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public String realName(String name) throws IOException {
        final Path path = simplified(path(name).toAbsolutePath());
        for (Path there = path; there.getParent() != null; there = there.getParent()) {
            try {
                if (Files.exists(there)) {
                    return distinctName(there.toRealPath().resolve(there.relativize(path)));
                }
            } catch (final NoSuchFileException e) {
                // The end of another job has just removed its work folder.
            }
        }
        return distinctName(path);
    }

    /** Spells out the bytes of each part that is no text, since two such parts may decode to the same string. */
    private static String distinctName(Path path) {
        final Path folder = path.getParent();
        if (folder == null || isText(path)) {
            return path.toString();
        }
        final Path last = path.getFileName();
        // No other name contains a zero byte.
        return Names.child(distinctName(folder),
            isText(last) ? last.toString() : path.toUri().getRawPath().replace('/', '\0'));
    }

    private static boolean isText(Path path) {
        try {
            return Path.of(path.toString()).equals(path);
        } catch (final InvalidPathException e) {
            return false;
        }
    }

    private static Path simplified(Path path) throws IOException {
        try {
            return path.toString().contains("/..") ? SystemPaths.absolute(path) : path.normalize();
        } catch (final IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static Path path(String name) throws IOException {
        try {
            return Path.of(name);
        } catch (final InvalidPathException e) {
            throw new IOException("it cannot be a name in this process: " + e.getReason()
                + "; give the file a name in UTF-8, and run Java with LC_ALL=C.UTF-8, as mr does", e);
        }
    }
}
