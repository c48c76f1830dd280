package io.balsa.kv;

import io.balsa.kv.client.CallException;

/** A call of {@link KvClient} that has no result. The message is one line, fit to be shown. */
public abstract sealed class KvException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private KvException(CallException call) {
        super(call.getMessage(), call);
    }

    /** Says the same to the caller of this package. */
    static KvException of(CallException call) {
        return switch (call.fate()) {
            case UNKNOWN -> new Unknown(call);
            case UNAVAILABLE -> new Unavailable(call);
            case REFUSED -> new Refused(call);
        };
    }

    /**
     * A write that may have been executed, or may yet be, once. Once a later call of the same {@link KvClient} has
     * returned, the write has been executed or never will be, unless that call was a stale read. So a read by that
     * client tells, if no other writes the key. A read by another client can miss a write that runs later.
     */
    public static final class Unknown extends KvException {
        private static final long serialVersionUID = 1L;

        private Unknown(CallException call) {
            super(call);
        }
    }

    /** Certainly not executed: no node took it in time. */
    public static final class Unavailable extends KvException {
        private static final long serialVersionUID = 1L;

        private Unavailable(CallException call) {
            super(call);
        }
    }

    /** Certainly without effect, and it would be so again: too large, wrong for the value, or forbidden. */
    public static final class Refused extends KvException {
        private static final long serialVersionUID = 1L;

        private Refused(CallException call) {
            super(call);
        }
    }
}
