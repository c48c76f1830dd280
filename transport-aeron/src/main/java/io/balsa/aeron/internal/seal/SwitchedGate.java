package io.balsa.aeron.internal.seal;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Replaces a socket's gate when the process {@linkplain Gates#switchTo switches its key}. The sessions of the former
 * gate end as in a restart, while the socket and its streams stay, so Aeron repeats what the switch has dropped.
 */
final class SwitchedGate implements Gate {
    private final IntSupplier switches;
    private final Supplier<Gate> factory;
    private Gate gate;
    /** The value of {@code switches} before {@code gate} was made. */
    private int madeAt;

    SwitchedGate(IntSupplier switches, Supplier<Gate> factory) {
        this.switches = switches;
        this.factory = factory;
        madeAt = switches.getAsInt();
        gate = factory.get();
    }

    private Gate current() {
        final int count = switches.getAsInt();
        if (count != madeAt) {
            gate = factory.get();
            madeAt = count;
        }
        return gate;
    }

    @Override
    public int send(ByteBuffer datagram, InetSocketAddress to) {
        return current().send(datagram, to);
    }

    @Override
    public boolean admit(ByteBuffer received, InetSocketAddress from) {
        return current().admit(received, from);
    }

    @Override
    public boolean hasProved(InetSocketAddress address) {
        return current().hasProved(address);
    }

    @Override
    public boolean takeProgress() {
        return current().takeProgress();
    }

    @Override
    public void onNewSocket() {
        current().onNewSocket();
    }
}
