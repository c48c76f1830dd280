package io.balsa.client;

import org.jspecify.annotations.NullMarked;

/** Reports that the members' client ports refused a call of {@link Admin}, or did not answer it in time. */
@NullMarked
public final class AdminException extends ClientException {
    private static final long serialVersionUID = 1L;

    private final boolean refusal;

    /** Creates an exception of kind {@code FAILED} if {@code refusal} is set, and otherwise of kind {@code TIMEOUT}. */
    public AdminException(String message, boolean refusal) {
        this(refusal ? Kind.FAILED : Kind.TIMEOUT, message, refusal);
    }

    /** Creates an exception whose {@code message} says in one line what happened, and what to do. */
    public AdminException(Kind kind, String message, boolean refusal) {
        super(kind, message);
        this.refusal = refusal;
    }

    /**
     * Returns whether the call was refused for any reason, such as a wrong request, a key that lacks the right, or
     * ports that serve another group; {@link #kind} tells more.
     */
    public boolean isRefusal() {
        return refusal;
    }
}
