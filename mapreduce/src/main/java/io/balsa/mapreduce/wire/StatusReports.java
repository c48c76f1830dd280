package io.balsa.mapreduce.wire;

/** Converts between the message and trace of a {@link JobStatus} and the report, one text, in which they travel. */
public final class StatusReports {
    private StatusReports() {
    }

    /** Returns {@code status} with a report: its first line is the message, and the others are the trace. */
    public static JobStatus with(JobStatus status, String report) {
        return with(status, status.ended(), report);
    }

    /** Returns {@code status} as that of a job which has failed with this report. */
    public static JobStatus failed(JobStatus status, String report) {
        return with(status, Ended.FAILED, report);
    }

    /** Returns the report that {@code status} was given. */
    public static String of(JobStatus status) {
        return status.trace().isEmpty() ? status.message() : status.message() + "\n" + status.trace();
    }

    private static JobStatus with(JobStatus status, Ended ended, String report) {
        final int end = report.indexOf('\n');
        return new JobStatus(status.job(), status.name(), ended, end < 0 ? report : report.substring(0, end),
            status.map(), status.reduce(), status.losses(), status.workers(), status.ageMs(), status.etaMs(),
            status.skipped(), status.counters(), status.warnings(), end < 0 ? "" : report.substring(end + 1),
            status.input());
    }
}
