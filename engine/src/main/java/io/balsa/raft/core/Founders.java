package io.balsa.raft.core;

/** Lists the voters that a group was founded with. They apply until the log holds a configuration. */
record Founders(int... voters) implements Configuration {
    private static final int[] NOBODY = {};

    @Override
    public int[] outgoing() {
        return NOBODY;
    }

    @Override
    public int[] next() {
        return NOBODY;
    }

    @Override
    public int[] learners() {
        return NOBODY;
    }

    @Override
    public boolean knowsStoreOf(int server) {
        return false;
    }

    /** Accepts every storage id, since none is listed for a founder. */
    @Override
    public boolean isStoreOf(int server, long storeId) {
        return true;
    }

    /** Returns this configuration, as {@link #settled} does, since it describes no change. */
    @Override
    public Configuration joint() {
        return this;
    }

    @Override
    public Configuration settled() {
        return this;
    }
}
