package io.balsa.raft.spi;

/**
 * Has buffers that grow by themselves, and that a host can take back. Only the member's loop calls it.
 *
 * @hidden
 */
@SuppressWarnings("InvalidBlockTag") // Javadoc allows the tag on a type
public interface Shrinkable {
    /** Returns by how many bytes the buffers exceed their initial sizes. */
    long grownBytes();

    /** Shrinks the buffers that are unused now to their initial sizes. */
    void shrink();
}
