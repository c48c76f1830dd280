package io.balsa.raft;

import io.balsa.raft.spi.Codec;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A member that checks commands itself and knows the codec of its replies, so a port serves it without codecs.
 * {@code TypedNode} is one.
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
