package io.balsa.kv.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.resp.DeniedException;

/** Connects to the first address of a name that answers, for a request that needs no leader. */
final class AnyAddress {
    private AnyAddress() {
    }

    /** Opens a connection to one address. */
    @FunctionalInterface
    interface Opener<C> {
        C open(InetSocketAddress address, Duration timeout) throws IOException;
    }

    /** Gives each address an equal part of the timeout. If all fail, it throws a denial or else the first failure. */
    static <C> C open(List<InetSocketAddress> addresses, Duration timeout, Opener<C> opener) throws IOException {
        final List<IOException> failures = new ArrayList<>();
        for (final InetSocketAddress address : addresses) {
            try {
                return opener.open(address, timeout.dividedBy(addresses.size()));
            } catch (IOException e) {
                if (e instanceof DeniedException denied && denied.isEverywhere()) {
                    throw e;
                }
                failures.add(e);
            }
        }
        throw failures.stream().filter(DeniedException.class::isInstance).findFirst().orElse(failures.getFirst());
    }
}
