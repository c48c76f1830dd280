package io.balsa.raft.spi;

import java.util.Objects;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Pairs the codecs that a state machine and its remote clients share. {@code RecordCodec.ofMachine} derives them from a
 * typed state machine.
 *
 * @param <C> the commands
 * @param <R> the replies
 */
@NullMarked
public record MachineCodecs<C, R extends @Nullable Object>(Codec<C> commands, Codec<R> replies) {
    /** Checks that both codecs are given. */
    public MachineCodecs {
        Objects.requireNonNull(commands, "commands");
        Objects.requireNonNull(replies, "replies");
    }
}
