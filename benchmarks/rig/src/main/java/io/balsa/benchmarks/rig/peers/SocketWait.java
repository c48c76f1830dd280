package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;

/** Lets a thread sleep until its connection is ready, where polling would take the cores from the nodes. */
final class SocketWait implements AutoCloseable {
    private static final int MAX_MS = 5;

    private final Selector selector = Selector.open();
    private final SelectionKey key;

    SocketWait(SocketChannel channel) throws IOException {
        key = channel.register(selector, SelectionKey.OP_READ);
    }

    /** Sleeps until there is input, room for unsent output, or a {@link #wake}; a few milliseconds at most. */
    void sleep(boolean hasOutput) throws IOException {
        key.interestOps(SelectionKey.OP_READ | (hasOutput ? SelectionKey.OP_WRITE : 0));
        selector.select(MAX_MS);
        selector.selectedKeys().clear();
    }

    /** Ends the present or the next sleep. Any thread may call it, also after the close. */
    void wake() {
        selector.wakeup();
    }

    @Override
    public void close() throws IOException {
        selector.close();
    }
}
