package limits;

import io.balsa.raft.spi.Codec;

/** Tells how a call ended. A constant costs no allocation, and any thread may keep it. */
enum Reply {
    OK,
    /** The amount exceeds what is left of the limit. */
    OVER_LIMIT,
    /** The account was never opened, or is closed. */
    NO_ACCOUNT,
    /** The limit would exceed {@code Long.MAX_VALUE}. */
    OVERFLOW,
    /** The state has no room for another account. */
    FULL,
    /** The command has a wrong length, an unknown operation or a negative amount. */
    MALFORMED,
    /** The member refused a {@link LocalCall}, for example as a follower or under overload. A retry is safe. */
    REJECTED,
    /** The command of a {@link LocalCall} is applied once or never, perhaps later. A retry may apply it twice. */
    INDETERMINATE;

    private static final Reply[] ALL = values();

    /** Encodes the ordinal. Snapshots hold the replies of sessions, so new constants go to the end. */
    static final Codec<Reply> CODEC = Codec.of(reply -> new byte[] {(byte) reply.ordinal()}, bytes -> ALL[bytes[0]]);
}
