package io.balsa.typed;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

import io.balsa.raft.spi.OnDisk;
import io.balsa.raft.spi.StateMachine;
import org.jspecify.annotations.NullMarked;

/**
 * Applies typed commands to a state {@link OnDisk} that may exceed the heap. Its snapshots are streams of bytes in the
 * state machine's own format. Here, to commit means to commit the state's own transaction, not a Raft entry.
 *
 * @param <C> the commands
 * @param <R> the replies
 */
@NullMarked
public interface TypedOnDisk<C, R> extends TypedMachine<C, R, byte[]>, OnDisk {
    /**
     * Returns a view of the committed state that later commands leave unchanged; see {@link StateMachine#freeze}. The
     * view must leave out the {@linkplain OnDisk#checkpoint mark}, which belongs to one member.
     */
    StateMachine.View freeze();

    /** Fills the cleared state with what a view wrote. It may commit parts of it, without a mark. */
    void restore(InputStream state) throws IOException;

    /**
     * Returns the bytes of a new view from {@code freeze()}, and releases the view. The node streams the view instead
     * of calling this method.
     */
    @Override
    default byte[] snapshot() {
        final StateMachine.View view = freeze();
        try {
            final ByteArrayOutputStream state = new ByteArrayOutputStream();
            view.writeTo(state);
            return state.toByteArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            view.release();
        }
    }

    /** Clears the state and restores it from memory. The node streams the file instead. */
    @Override
    default void restore(byte[] state) {
        try {
            clear();
            restore(new ByteArrayInputStream(state));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
