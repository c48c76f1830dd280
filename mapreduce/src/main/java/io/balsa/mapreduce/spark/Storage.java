package io.balsa.mapreduce.spark;

import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.balsa.mapreduce.data.OutputFolder;
import io.balsa.mapreduce.data.input.InputFiles;
import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.mapreduce.internal.Locations;
import io.balsa.mapreduce.task.Split;

/** Reaches the files of a job: a path on this machine, whatever Hadoop's default file system is, and a URI remotely. */
record Storage(RemoteFiles remote) implements InputFiles, Serializable {
    private InputFiles of(String name) {
        return Locations.isLocal(name) ? LOCAL : remote;
    }

    @Override
    public Optional<Status> status(String name) throws IOException {
        return of(name).status(name);
    }

    @Override
    public List<Status> list(String folder) throws IOException {
        return of(folder).list(folder);
    }

    @Override
    public InputStream open(String file, long position) throws IOException {
        return of(file).open(file, position);
    }

    @Override
    public String realName(String name) throws IOException {
        return of(name).realName(name);
    }

    /**
     * Copies a file or a folder to a new local one.
     *
     * @throws IOException one line that names the location
     */
    void fetch(String location, Path copy) throws IOException {
        try {
            fetch(status(location).orElseThrow(() -> new IOException("it is not there; check the URI")), copy);
        } catch (final IOException e) {
            throw new IOException(location + " cannot be fetched: " + Reason.of(e), e);
        }
    }

    private void fetch(Status file, Path copy) throws IOException {
        if (file.kind() == Kind.FOLDER) {
            Files.createDirectory(copy);
            for (final Status entry : list(file.name())) {
                fetch(entry, copy.resolve(Path.of(entry.name()).getFileName()));
            }
            return;
        }
        try (InputStream in = open(file.name(), 0)) {
            Files.copy(in, copy);
        }
        if (!status(file.name()).equals(Optional.of(file))) {
            throw new IOException(file.name() + " has changed meanwhile; submit the job again");
        }
    }

    /** Returns the hosts that read a split fastest, none where all are alike. */
    List<String> hosts(Split split) throws IOException {
        return Locations.isLocal(split.file()) ? List.of() : remote.hosts(split);
    }

    OutputFolder folder(String location) {
        return Locations.isLocal(location) ? OutputFolder.of(Path.of(location)) : remote.folder(location);
    }
}
