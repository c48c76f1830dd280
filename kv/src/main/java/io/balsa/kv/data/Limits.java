package io.balsa.kv.data;

import io.balsa.raft.spi.RaftLog;

/** Lists the limits on requests and replies. All nodes must agree on them, since the state machine checks some. */
public final class Limits {
    public static final int KEY_BYTES = 64 << 10;
    public static final int VALUE_BYTES = 1 << 20;
    /** The engine's limit on the size of one command in the log. */
    public static final int COMMAND_BYTES = RaftLog.MAX_COMMAND_BYTES;
    /** An upper bound on the bytes that a command takes in the log in addition to its arguments. */
    public static final int COMMAND_OVERHEAD = 64;
    /** The bytes of an argument's length prefix in the log. */
    public static final int ARGUMENT_OVERHEAD = Integer.BYTES;
    /** The limit on a command's arguments. SBE counts them in 16 bits, and reserves the two highest numbers. */
    public static final int ARGUMENTS = 65_532;
    /** The most words before a command's arguments: its name, and prefixes such as {@code BALSA.DO} with numbers. */
    public static final int ENVELOPE_WORDS = 6;
    /** The bytes allowed for {@link #ENVELOPE_WORDS}, so that a node can forward every command that it accepts. */
    public static final int ENVELOPE_BYTES = 256;
    /** The limit on a reply's size, which bounds what one small request makes a node hold for a slow reader. */
    public static final int REPLY_BYTES = 16 << 20;
    /** The limit on the number of values in one reply. */
    public static final int REPLY_VALUES = 1 << 19;
    /** The limit on how deep the arrays of one reply nest. */
    public static final int REPLY_DEPTH = 32;
    /** The limit on the keys that one KEYS, SCAN step or BALSA.RANGE returns. */
    public static final int RANGE_KEYS = 10_000;
    /** The limit on the bytes of the keys that one SCAN step or BALSA.RANGE returns; the first key always fits. */
    public static final int RANGE_BYTES = 1 << 20;

    private Limits() {
    }
}
