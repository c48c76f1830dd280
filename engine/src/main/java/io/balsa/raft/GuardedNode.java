package io.balsa.raft;

import io.balsa.raft.spi.Codec;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Represents a member that validates commands itself and knows the codec of its replies, so a client port needs no
 * codecs to serve it. {@code TypedNode} implements it.
 *
 * @param <R> the replies
 */
@NullMarked
public interface GuardedNode<R extends @Nullable Object> {
    /** Returns the node, which refuses commands that the state machine cannot read; the same object at each call. */
    RaftNode<R> raft();

    /** Returns the codec in which clients get the replies. */
    Codec<R> replies();
}
