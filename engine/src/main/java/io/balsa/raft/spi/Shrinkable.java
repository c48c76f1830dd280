package io.balsa.raft.spi;

/**
 * Has buffers that grow by themselves, and that a host can take back. Belongs to the member's loop.
 *
 * @hidden
 */
@SuppressWarnings("InvalidBlockTag") // Javadoc allows the tag on a type
public interface Shrinkable {
    /** Returns by how much the buffers exceed their first sizes. */
    long grownBytes();

    /** Returns the buffers that are unused now to their first sizes. */
    void shrink();
}
