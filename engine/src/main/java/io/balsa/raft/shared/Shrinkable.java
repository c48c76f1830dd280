package io.balsa.raft.shared;

/**
 * Is implemented by a part of a member whose buffers grow on demand, so that a host can take that memory back. Only the
 * member's loop calls it.
 */
public interface Shrinkable {
    /** Returns by how many bytes the buffers exceed their initial sizes. */
    long grownBytes();

    /** Shrinks the buffers that are unused now to their initial sizes. */
    void shrink();
}
