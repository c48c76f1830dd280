package io.balsa.mapreduce.task;

/**
 * The job's code threw, the input could not be read, or the disk refused to take more. Another attempt may do better.
 */
public final class TaskFailed extends TaskException {
    private static final long serialVersionUID = 1;

    /** Begins the message of {@link #ofBadInput}, where other messages name their task. Logs hold it, so it stays. */
    private static final String BAD_INPUT = "bad input: ";

    private final String details;

    public TaskFailed(String message, Throwable cause) {
        this(message, "", cause);
    }

    /** @param details further lines for people: where in the input and in the job's code; may be empty */
    public TaskFailed(String message, String details, Throwable cause) {
        super(message, cause);
        this.details = details;
    }

    /** Returns a failure that every attempt would repeat, so that it ends a strict job at once. */
    public static TaskFailed ofBadInput(String reason) {
        return new TaskFailed(BAD_INPUT + reason, null);
    }

    /** Tells whether a message is that of {@link #ofBadInput}. */
    public static boolean isOfBadInput(String message) {
        return message.startsWith(BAD_INPUT);
    }

    /** Returns the lines that belong behind the message. */
    public String details() {
        return details;
    }
}
