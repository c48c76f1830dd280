package io.balsa.raft.shared;

import java.nio.charset.StandardCharsets;

import io.balsa.raft.spi.Membership;
import org.jspecify.annotations.NullMarked;

/** Tells whether the constructors of the API's records accept a value, so that a decoder needs no exception. */
@NullMarked
public final class Bounds {
    private Bounds() {
    }

    /** Returns whether these numbers make a {@code CommandId}. */
    public static boolean isCommandId(long sequence, long firstUnanswered) {
        return firstUnanswered >= 1 && firstUnanswered <= sequence;
    }

    /** Returns whether these numbers make {@code SessionLimits}. */
    public static boolean areSessionLimits(int sessions, int replies) {
        return sessions >= 1 && sessions <= 1 << 20 && replies >= 1 && replies <= 1 << 24;
    }

    /** Returns whether this address is short enough for a member. */
    public static boolean isAddress(String address) {
        return address.getBytes(StandardCharsets.UTF_8).length <= Membership.MAX_ADDRESS_BYTES;
    }
}
