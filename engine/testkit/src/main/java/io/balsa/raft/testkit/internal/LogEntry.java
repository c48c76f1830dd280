package io.balsa.raft.testkit.internal;

import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftLog;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One entry of a simulated log, immutable and shared between memory and disk. {@link #chain()} digests the entry and
 * all before it, so that two logs agree up to an index exactly if their chains there are equal.
 */
public final class LogEntry {
    private final long index;
    private final long firstKnownIndex;
    private final long term;
    private final byte kind;
    private final byte[] command;
    private final long content;
    private final long chain;
    private final LogEntry previous;
    private final LogEntry configuration;
    /** The version in this configuration entry, once it is decoded. */
    private int version = -1;

    /**
     * Creates the entry that follows {@code previous}.
     *
     * @param previous the entry before it, null for the first
     */
    public LogEntry(LogEntry previous, long term, byte kind, byte[] command, long content) {
        this.previous = previous;
        this.index = previous == null ? 1 : previous.index + 1;
        this.firstKnownIndex = previous == null ? 1 : previous.firstKnownIndex;
        this.term = term;
        this.kind = kind;
        this.command = command;
        this.content = content;
        this.configuration = kind == RaftLog.CONFIGURATION ? this : previous == null ? null : previous.configuration;
        this.chain = Mix.in(Mix.in(Mix.in(previous == null ? 0 : previous.chain, term), kind), content);
    }

    /** Creates a placeholder for an entry that a snapshot covers, and whose content is unknown. */
    LogEntry(long index, long term) {
        this.previous = null;
        this.configuration = null;
        this.index = index;
        this.firstKnownIndex = index;
        this.term = term;
        this.kind = RaftLog.NO_OP;
        this.command = new byte[0];
        this.content = 0;
        this.chain = Mix.in(index, term);
    }

    public long index() {
        return index;
    }

    /** Returns the lowest index that {@link #previous} leads to, which is 1 or that of a placeholder. */
    long firstKnownIndex() {
        return firstKnownIndex;
    }

    public long term() {
        return term;
    }

    public byte kind() {
        return kind;
    }

    /** Returns whether this is a plain command or a time entry, which always reach the state machine. */
    public boolean isCommand() {
        return kind == RaftLog.COMMAND || kind == RaftLog.TIME;
    }

    public boolean isConfiguration() {
        return kind == RaftLog.CONFIGURATION;
    }

    /** Returns the payload. The array is shared, so the caller must not change it. */
    public byte[] command() {
        return command;
    }

    /** Digest of the command's bytes. */
    public long content() {
        return content;
    }

    /** Digest of this entry and all before it. */
    public long chain() {
        return chain;
    }

    /** Returns the newest configuration entry at or before this one, or null if there is none. */
    public LogEntry configuration() {
        return configuration;
    }

    /** Returns the version of the rules after this entry, which is 0 before the first configuration. */
    int version() {
        if (configuration != null && configuration.version < 0) {
            final byte[] encoded = configuration.command;
            configuration.version = Membership.decode(new UnsafeBuffer(encoded), 0, encoded.length).version();
        }
        return configuration == null ? 0 : configuration.version;
    }

    /** Returns false if a placeholder hides the configuration, and so the {@link #version}. */
    boolean knowsVersion() {
        return configuration != null || firstKnownIndex == 1;
    }

    /** The entry before this one, null for the first. */
    public LogEntry previous() {
        return previous;
    }

    @Override
    public String toString() {
        return index + "/" + term + switch (kind) {
            case RaftLog.COMMAND -> ":" + Long.toHexString(content);
            case RaftLog.CONFIGURATION -> ":configuration " + Long.toHexString(content);
            case RaftLog.SESSION -> ":session " + Long.toHexString(content);
            case RaftLog.TIME -> ":time " + Long.toHexString(content);
            default -> ":no-op";
        };
    }
}
