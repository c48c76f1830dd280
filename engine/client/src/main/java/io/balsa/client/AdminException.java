package io.balsa.client;

import org.jspecify.annotations.NullMarked;

/** Reports that the ports refused a call of {@link Admin}, or did not answer it in time. */
@NullMarked
public final class AdminException extends ClientException {
    private static final long serialVersionUID = 1L;

    private final boolean refusal;

    /** Takes one line that says what happened, and what to do. */
    public AdminException(String message, boolean refusal) {
        this(refusal ? Kind.FAILED : Kind.TIMEOUT, message, refusal);
    }

    /** Takes the kind of the failure as well. */
    public AdminException(Kind kind, String message, boolean refusal) {
        super(kind, message);
        this.refusal = refusal;
    }

    /** Returns whether the key lacks the right, or the ports serve another group; {@link #kind} tells more. */
    public boolean isRefusal() {
        return refusal;
    }
}
