package io.balsa.aeron;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Optional;

import io.aeron.driver.NetworkPublication;
import org.agrona.LangUtil;

/**
 * Gives one publication the turn that Aeron's sender gives it. Aeron's public way is a turn of the whole driver, which
 * also reads the sockets and serves all other peers.
 */
final class PublicationTurn {
    private static final Optional<MethodHandle> SEND = find();

    private PublicationTurn() {
    }

    /** Returns whether this version of Aeron has the method, and lets it be called. */
    static boolean isAvailable() {
        return SEND.isPresent();
    }

    /** Sends at most one datagram of data, and returns how many bytes there were to send; 0 where unavailable. */
    static int send(NetworkPublication publication, long nowNs) {
        try {
            return SEND.isEmpty() ? 0 : (int) SEND.get().invokeExact(publication, nowNs);
        } catch (Throwable e) { // the method declares no checked exception
            LangUtil.rethrowUnchecked(e);
            return 0;
        }
    }

    private static Optional<MethodHandle> find() {
        try {
            return Optional.of(MethodHandles.privateLookupIn(NetworkPublication.class, MethodHandles.lookup())
                .findVirtual(NetworkPublication.class, "send", MethodType.methodType(int.class, long.class)));
        } catch (ReflectiveOperationException e) { // the driver's thread then sends all
            return Optional.empty();
        }
    }
}
