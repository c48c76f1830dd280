package io.balsa.mapreduce.spark;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.balsa.mapreduce.code.ContextLoader;
import io.balsa.mapreduce.data.OutputFolder;
import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.mapreduce.task.Split;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.BlockLocation;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.UnsupportedFileSystemException;
import org.apache.hadoop.hdfs.protocol.HdfsFileStatus;
import org.apache.spark.util.SerializableConfiguration;

/** Reaches files by URI through Hadoop. File systems come from Hadoop's cache, which Spark shares: none is closed. */
final class HadoopFiles implements RemoteFiles {
    private static final long serialVersionUID = 1;

    private final SerializableConfiguration configuration;

    HadoopFiles(Configuration configuration) {
        this.configuration = new SerializableConfiguration(configuration);
    }

    /** A call of a file system. */
    @FunctionalInterface
    interface Call<T> {
        T on(FileSystem system, Path path) throws IOException;
    }

    /** Hadoop reports bad names, unknown hosts and missing jars by unchecked exceptions. */
    @SuppressWarnings("try") // the context is only to be closed
    <T> T call(String uri, Call<T> call) throws IOException {
        // Hadoop finds its file systems through the context loader, and a job's jar may hold another Hadoop.
        try (ContextLoader context = new ContextLoader(configuration.value().getClassLoader())) {
            final Path given = new Path(uri);
            // Hadoop would take hdfs://host for the user's home there.
            final Path path = given.toUri().getPath().isEmpty() ? new Path(uri + "/") : given;
            final FileSystem system = path.getFileSystem(configuration.value());
            return call.on(system, system.makeQualified(path));
        } catch (final UnsupportedFileSystemException | NoClassDefFoundError e) {
            throw unsupported(uri, e);
        } catch (final RuntimeException e) {
            throw e.getCause() instanceof ClassNotFoundException ? unsupported(uri, e.getCause())
                : new IOException(Reason.of(e.getCause() == null ? e : e.getCause()), e);
        }
    }

    private static IOException unsupported(String uri, Throwable cause) {
        return new IOException("Spark has no file system for " + uri.substring(0, uri.indexOf(':') + 1) + " ("
            + cause.getMessage() + "); correct the URI, or add the file system's jars to Spark's", cause);
    }

    @Override
    public Optional<Status> status(String name) throws IOException {
        try {
            return Optional.of(call(name, (system, path) -> status(path.toString(), system.getFileStatus(path))));
        } catch (final FileNotFoundException e) {
            return Optional.empty();
        }
    }

    private static Status status(String name, FileStatus file) {
        final Kind kind = file.isDirectory() ? Kind.FOLDER : file.isFile() ? Kind.FILE : Kind.UNREADABLE;
        if (file instanceof HdfsFileStatus numbered) {
            return new Status(name, kind, false, file.getLen(), file.getModificationTime(), numbered.getFileId(),
                numbered.getFileId());
        }
        // An object store may list milliseconds, and tell only seconds when it is asked for one file.
        return new Status(name, kind, file.getLen(), TimeUnit.MILLISECONDS.toSeconds(file.getModificationTime()));
    }

    @Override
    public List<Status> list(String folder) throws IOException {
        final List<Status> entries = new ArrayList<>();
        for (final FileStatus entry : call(folder, FileSystem::listStatus)) {
            entries.add(status(child(folder, entry.getPath().getName()), entry));
        }
        return entries;
    }

    static String child(String folder, String name) {
        return folder.endsWith("/") || name.isEmpty() ? folder + name : folder + "/" + name;
    }

    @Override
    public InputStream open(String file, long position) throws IOException {
        return call(file, (system, path) -> {
            final FSDataInputStream in = system.open(path);
            try {
                in.seek(position);
                return in;
            } catch (final IOException | RuntimeException e) {
                in.close();
                throw e;
            }
        });
    }

    /** The canonical name of a service has its address and its port, however the URI spells them. */
    @Override
    public String realName(String name) throws IOException {
        return call(name, (system, path) -> system.getUri().getScheme() + "://"
            + Optional.ofNullable(system.getCanonicalServiceName()).orElse(system.getUri().getAuthority())
            + path.toUri().getPath());
    }

    @Override
    public List<String> hosts(Split split) throws IOException {
        final BlockLocation[] blocks =
            call(split.file(), (system, path) -> system.getFileBlockLocations(path, split.from(), 1));
        // File systems without places answer "localhost".
        return blocks == null || blocks.length == 0 ? List.of()
            : Stream.of(blocks[0].getHosts()).filter(host -> !host.equals("localhost")).toList();
    }

    @Override
    public OutputFolder folder(String uri) {
        return new HadoopFolder(this, uri);
    }
}
