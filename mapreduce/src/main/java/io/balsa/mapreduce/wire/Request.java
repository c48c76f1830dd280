package io.balsa.mapreduce.wire;

import java.util.List;

import io.balsa.mapreduce.data.StoredPlan;
import io.balsa.mapreduce.task.OutputFile;
import io.balsa.mapreduce.task.Run;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.Sums;
import io.balsa.raft.spi.Levels;

/** What a coordinator is told and asked. All of it may be said twice. See mapreduce.xml. */
public sealed interface Request {
    /** What changes the replicated state, and hence stands in its log. */
    sealed interface Command extends Request {}

    /** A command that only the leader may bring in. */
    sealed interface Internal extends Command {}

    /**
     * A new job.
     *
     * @param splits what each of its maps reads; empty if {@code spec} has a plan
     * @param spec   what its tasks need to know
     */
    record Submit(long job, int reduces, int maxAttempts, JobFlags flags, List<Split> splits, EncodedSpec spec)
        implements Command {
        public int maps() {
            return spec.plan().map(StoredPlan::maps).orElse(splits.size());
        }

        /** Returns how many runs each map reports. */
        public int runsOfMap() {
            return spec.isIndexed() || isMapOnly() ? 1 : reduces;
        }

        /** Tells whether the maps write the outputs. Only a job with a plan can ask for that. */
        public boolean isMapOnly() {
            return reduces == 0 && spec.plan().isPresent();
        }
    }

    /**
     * A slot asks for a task.
     *
     * @param number from 1, counted by the slot whenever it was given something; asked again under the same number it
     *               gets the same task, and {@link Answer.Heard#STALE} once that has ended
     * @param level  the newest that the worker knows; {@link #UNSAID} in an entry that a release before 2.0.0
     *               wrote below level 7
     */
    record Claim(Claimant claimant, long number, int level) implements Command {
        public static final int UNSAID = 0;

        /** Makes a claim of a worker that runs this program. */
        public Claim(Claimant claimant, long number) {
            this(claimant, number, Levels.newest());
        }
    }

    /** The leader hands a task out a second time, since its one attempt is late or has failed. */
    record ClaimBackup(Claimant claimant, long number, long job, TaskKind kind, int task) implements Internal {
    }

    /** A task is done. The coordinator keeps what the attempt that won has said. */
    sealed interface Done extends Command {
        AttemptId attempt();

        Sums sums();

        /** Written, as found in the files' lengths. */
        long bytes();

        /** Returns this report with other sums. */
        default Done with(Sums other) {
            return switch (this) {
                case MapDone map -> new MapDone(attempt(), map.runs(), other);
                case ReduceDone reduce -> new ReduceDone(attempt(), reduce.outputs(), other);
            };
        }
    }

    /** A map is done; one indexed run, or one run for each reduce. */
    record MapDone(AttemptId attempt, List<Run> runs, Sums sums) implements Done {
        @Override
        public long bytes() {
            return runs.stream().mapToLong(Run::bytes).sum();
        }

        /** Returns what the map wrote, in a job without reduces. */
        public OutputFile asOutput() {
            return runs.getFirst().asOutput(attempt.job(), attempt.task());
        }
    }

    /** A reduce is done; its outputs wait for their names. */
    record ReduceDone(AttemptId attempt, List<OutputFile> outputs, Sums sums) implements Done {
        @Override
        public long bytes() {
            return outputs.stream().mapToLong(OutputFile::bytes).sum();
        }
    }

    /** An attempt ended with an error, told in one line. */
    record TaskFailed(AttemptId attempt, long worker, String message) implements Command {
        /** Holds the longest trace, and the lines around it. */
        private static final int MAX_LENGTH = 32 << 10;

        /** Returns this with a message of a length that a job may keep. */
        public TaskFailed shortened() {
            return new TaskFailed(attempt, worker, cut(message));
        }

        private static String cut(String text) {
            return text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH - 3) + "...";
        }
    }

    /** A reduce could not read what this attempt of a map wrote. */
    record RunLost(AttemptId reduce, int map, int mapAttempt, String message) implements Command {
        /** Returns this with a message of a length that a job may keep. */
        public RunLost shortened() {
            return new RunLost(reduce, map, mapAttempt, TaskFailed.cut(message));
        }
    }

    /** The job is not wanted any more. */
    record Cancel(long job) implements Command {
    }

    /** The lease of an attempt has run out, by the leader's clock. */
    record Expire(AttemptId attempt) implements Internal {
    }

    /** The outputs have their names, or cannot get them: then {@code failure} is not empty. */
    record Published(long job, String failure) implements Internal {
    }

    /** A job that has ended makes room for others. */
    record Forget(long job) implements Internal {
    }

    /**
     * A worker lives, and runs these.
     *
     * @param name {@code pid@host}; empty within one process
     */
    record Renew(long worker, List<AttemptId> running, String name) implements Request {
        public Renew(long worker, List<AttemptId> running) {
            this(worker, running, "");
        }
    }

    /** Asks for the status of a job, or with 0 of all jobs. */
    record Look(long job) implements Request {
    }

    /** One slot of one worker: it runs one task at a time. */
    record Claimant(long worker, int slot) implements Comparable<Claimant> {
        @Override
        public int compareTo(Claimant other) {
            final int byWorker = Long.compare(worker, other.worker);
            return byWorker != 0 ? byWorker : Integer.compare(slot, other.slot);
        }
    }
}
