package io.balsa.mapreduce.data;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.code.Copies;
import io.balsa.mapreduce.code.HeldJars;
import io.balsa.mapreduce.code.ReadOnlyCopies;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.streaming.SideFiles;
import io.balsa.mapreduce.task.JobFiles;
import io.balsa.raft.shared.Causes;

/** Copies a job's jars and side files into its folder at submission, so that all tasks see the same content. */
public final class FrozenFiles {
    private FrozenFiles() {
    }

    /**
     * Returns the job with the copies in place of the originals. The copies are removed with the job's folder.
     *
     * @throws InvalidJobException one line that names the file
     */
    public static JobSpec freeze(JobSpec spec, long jobId) {
        if (spec.jars().isEmpty() && spec.files().isEmpty()) {
            return spec;
        }
        final Copies copies = new Copies(folder(spec, jobId), true);
        try {
            final List<String> jars = copies.jars(spec.jars());
            final Map<String, String> files = new TreeMap<>();
            for (final Map.Entry<String, String> file : spec.files().entrySet()) {
                files.put(file.getKey(), copies.sideFile(file.getKey(), file.getValue()));
                if (SideFiles.needReadOnlyCopies(spec)) {
                    ReadOnlyCopies.protect(Path.of(files.get(file.getKey())));
                }
            }
            HeldJars.share(spec.jars(), jars);
            return spec.withCopies(jars, files);
        } catch (final IOException e) {
            throw new InvalidJobException(Causes.of(e), e);
        }
    }

    private static Path folder(JobSpec spec, long jobId) {
        try {
            return JobFiles.makeWorkDir(JobFiles.submittedDir(spec, jobId));
        } catch (final IOException e) {
            throw new InvalidJobException("the folder of job " + spec.name() + " cannot be made in " + spec.workDir()
                + ": " + Causes.of(e) + "; choose another place", e);
        }
    }
}
