package io.balsa.client.internal.port;

import java.util.Objects;
import java.util.function.BiPredicate;

import io.balsa.client.internal.message.Result;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.RaftException;

/** Keeps a command out of the log unless it can be decoded, and the service allows it for the caller's key. */
record CommandCheck<C>(Codec<C> codec, BiPredicate<String, ? super C> check) {
    /** Throws the refusal of a command, whose line ends with the advice for its case. */
    void require(String caller, byte[] bytes, String ifUnreadable, String ifForbidden) {
        final C command;
        try {
            // A codec may change its input.
            command = Objects.requireNonNull(codec.decodeStrictly(bytes.clone()), "it is null");
        } catch (RuntimeException | StackOverflowError e) {
            throw new RaftException("a command cannot be read (" + e + ")" + ifUnreadable, e);
        }
        final boolean isAllowed;
        try {
            isAllowed = check.test(caller, command);
        } catch (Throwable e) {
            throw new RaftException(forbidden(caller, "threw " + e) + ifForbidden, e);
        }
        if (!isAllowed) {
            throw new RaftException(forbidden(caller, "refuses it") + ifForbidden);
        }
    }

    private static String forbidden(String caller, String verdict) {
        return Result.forbidden(caller, "to a command (the port's check " + verdict + ")").why();
    }
}
