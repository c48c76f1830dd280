package io.balsa.mapreduce.wire;

/** Converts {@link Ended} to its form in messages, snapshots and hashes, and back. */
public final class EndedCodec {
    private EndedCodec() {
    }

    /** Returns the code of {@code ended}, which fits one byte. */
    public static int code(Ended ended) {
        return encode(ended).value();
    }

    /** Returns the value that has this {@link #code}. */
    public static Ended ofCode(int code) {
        return decode(Ending.get((short) code));
    }

    static Ended decode(Ending ending) {
        return switch (ending) {
            case RUNNING -> Ended.RUNNING;
            case DONE -> Ended.DONE;
            case FAILED -> Ended.FAILED;
            case CANCELLED -> Ended.CANCELLED;
            case NULL_VAL -> throw new IllegalArgumentException("an ending that this version does not know");
        };
    }

    static Ending encode(Ended ended) {
        return switch (ended) {
            case RUNNING -> Ending.RUNNING;
            case DONE -> Ending.DONE;
            case FAILED -> Ending.FAILED;
            case CANCELLED -> Ending.CANCELLED;
        };
    }
}
