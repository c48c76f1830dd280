package io.balsa.aeron.shared;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Optional;

import io.balsa.aeron.AeronTransport;
import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.internal.seal.Gates;
import org.jspecify.annotations.NullMarked;

/** Gives the coordinator those calls of an {@link AeronTransport} that are no part of the API. */
@NullMarked
public final class TransportAccess {
    private static final VarHandle GATES;

    static {
        try {
            GATES = MethodHandles.privateLookupIn(AeronTransport.class, MethodHandles.lookup())
                .findVarHandle(AeronTransport.class, "gates", Gates.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("a member of AeronTransport is missing", e);
        }
    }

    private TransportAccess() {
    }

    /** Does for a transport on loopback what {@link RequestLink#switchKey} does for a link. */
    public static void switchKey(AeronTransport transport, ClusterKey key) {
        ((Gates) GATES.get(transport)).switchTo(Optional.of(key));
    }
}
