package io.balsa.mapreduce.worker;

import java.nio.file.AccessDeniedException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.JobFiles;

/** Says what to do when a worker's account, which may not be the submitter's, lacks rights to a job's folders. */
final class DeniedAccess {
    /** Bounds the walk along a chain of causes, which may be cyclic. */
    private static final int MAX_DEPTH = 16;

    private DeniedAccess() {
    }

    /** Returns the file to which access was denied, if that caused the failure. */
    static Optional<String> file(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_DEPTH)
            .filter(AccessDeniedException.class::isInstance).map(cause -> ((AccessDeniedException) cause).getFile())
            .filter(Objects::nonNull).findFirst();
    }

    /** Returns the end of a failure's line; empty unless the job's output or work folder was denied. */
    static String advice(Throwable failure, JobSpec spec, long job) {
        return file(failure).map(file -> {
            final String name = file.substring(file.lastIndexOf('/') + 1);
            if (isWithin(spec.outDir(), file) || JobFiles.isTemporary(name, job)) {
                return "; " + account() + " must be able to write in --out: give it that right, or choose another";
            }
            final String work = JobFiles.workDir(spec, job).toString();
            return isWithin(work, file) || isWithin(file, work) ? adviceOnWork() : "";
        }).orElse("");
    }

    /** Returns the end of the line of a failure to use the work folder. */
    static String adviceOnWork() {
        return "; submit the job again, with a --work in which " + account() + " can read and write";
    }

    private static boolean isWithin(String file, String folder) {
        return (file + "/").startsWith(folder + "/");
    }

    private static String account() {
        return "the workers' account (" + System.getProperty("user.name") + ")";
    }
}
