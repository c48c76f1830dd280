package io.balsa.mapreduce.data;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.data.input.InputPlan;
import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.JobFiles;

/** Finds results in an output folder that a new job would replace unasked, or leave in place beside its own. */
public final class EarlierResults {
    /** Matches Hadoop's and Spark's parts, Hadoop's named outputs and Hive's files, with any suffix. */
    private static final Pattern FOREIGN = Pattern.compile("(part-\\d{5,}|.+-[mr]-\\d{5,}|000\\d{3}_\\d+)([-._].*)?");
    private static final Pattern OWN = Pattern.compile(".+-out-\\d+");

    private EarlierResults() {
    }

    /**
     * Refuses a folder as far as that is possible before the input is read.
     *
     * @throws InvalidJobException which names one of the earlier results
     */
    public static void refuse(OutputFolder folder, JobSpec spec) {
        refuse(folder, names(folder), spec);
    }

    /** Tells whether the folder holds a result that the job may not replace. */
    public static boolean isTaken(OutputFolder folder, JobSpec spec) {
        return result(folder, names(folder), spec).isPresent();
    }

    private static void refuse(OutputFolder folder, List<String> names, JobSpec spec) {
        for (final String name : names) {
            if (isOthers(name) && FOREIGN.matcher(name).matches()) {
                throw new InvalidJobException(folder.locate("") + " holds " + name + ", a result of another program "
                    + "that would stay beside this job's; move all such files away, or choose another folder");
            }
        }
        result(folder, names, spec).ifPresent(name -> {
            throw new InvalidJobException(folder.locate("") + " holds " + name + " of another job; give --overwrite "
                + "(Job.overwrite) to replace that result, or choose another folder");
        });
    }

    private static Optional<String> result(OutputFolder folder, List<String> names, JobSpec spec) {
        try {
            return spec.replacesResults() ? Optional.empty() : Publication.result(folder, names);
        } catch (final IOException e) {
            throw unusable(folder, e);
        }
    }

    /**
     * Refuses a folder for a planned job, or warns of files that only a {@code _SUCCESS} marks as results.
     *
     * @throws InvalidJobException which names one of the earlier results
     */
    public static void check(OutputFolder folder, InputPlan plan) {
        final List<String> names = names(folder);
        refuse(folder, names, plan.spec());
        refuseSurplus(folder, names, plan);
        if (names.contains(JobFiles.SUCCESS) && Publication.beyond(names, 0).isEmpty()) {
            Warnings.log(names.stream().filter(EarlierResults::isOthers).limit(1)
                .map(name -> folder.locate("") + " holds " + name + " and the " + JobFiles.SUCCESS + " of an earlier "
                    + "run; such files stay beside this job's outputs, so remove them if they are old results")
                .toList());
        }
    }

    /** Tells whether a reader of the folder would read this file, which is no output of Balsa. */
    private static boolean isOthers(String name) {
        return !name.startsWith(".") && !name.startsWith("_") && !OWN.matcher(name).matches();
    }

    /** Refuses a folder with files that pass for numbered outputs, and that the job would leave in place. */
    private static void refuseSurplus(OutputFolder folder, List<String> names, InputPlan plan) {
        final JobSpec spec = plan.spec();
        for (final String name : Publication.beyond(names, spec.reduces() > 0 ? spec.reduces() : plan.maps().size())) {
            if (!isPart(folder, name)) {
                throw new InvalidJobException(folder.locate("") + " holds " + name + ", which is no output of a job "
                    + "but would pass for one; move it away, or choose another folder");
            }
        }
    }

    private static boolean isPart(OutputFolder folder, String name) {
        try {
            return Publication.isPart(folder, name);
        } catch (final IOException e) {
            throw unusable(folder, e);
        }
    }

    private static List<String> names(OutputFolder folder) {
        try {
            return folder.names().stream().sorted().toList();
        } catch (final IOException e) {
            throw unusable(folder, e);
        }
    }

    private static InvalidJobException unusable(OutputFolder folder, IOException e) {
        return new InvalidJobException("output " + folder.locate("") + " cannot be used: " + Reason.of(e), e);
    }
}
