package io.balsa.raft.core;

/**
 * Shows the core the terms and configurations of the entries in one AppendEntries RPC, without their commands. It is
 * valid only during the call of the core that receives it.
 */
public interface EntryBatch {
    /** A heartbeat's entries. */
    EntryBatch NONE = new EntryBatch() {
        @Override
        public int count() {
            return 0;
        }

        @Override
        public long termAt(int offset) {
            throw new IndexOutOfBoundsException("a heartbeat carries no entries");
        }
    };

    int count();

    /** Returns the term of the entry at {@code offset}. Offset 0 is the entry after the RPC's {@code prevLogIndex}. */
    long termAt(int offset);

    /** Returns the offset of the first configuration entry at or after {@code from}, or -1 if there is none. */
    default int nextConfiguration(int from) {
        return -1;
    }

    /**
     * Returns the configuration in the entry at {@code offset}. The offset must come from {@code nextConfiguration};
     * the default throws.
     */
    default Configuration configurationAt(int offset) {
        throw new IllegalArgumentException("entry " + offset + " of this batch is no configuration");
    }
}
