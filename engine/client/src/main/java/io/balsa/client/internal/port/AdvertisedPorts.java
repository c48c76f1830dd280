package io.balsa.client.internal.port;

import java.util.List;
import java.util.function.Supplier;

import io.balsa.client.internal.message.PortList;
import io.balsa.client.internal.message.Result;

/** Keeps a member's {@link PortList} up to date, and chooses the answers that carry it. Any thread. */
final class AdvertisedPorts {
    private final Supplier<List<String>> advertised;
    private volatile Listed last = new Listed(List.of(), false, PortList.of(List.of(), false));

    private record Listed(List<String> texts, boolean leads, PortList list) {
    }

    AdvertisedPorts(Supplier<List<String>> advertised) {
        this.advertised = advertised;
    }

    /** Returns the list if it is news to a client that asks for lists, and fits beside the result. */
    PortList newsFor(PortList known, boolean leads, Result result) {
        final List<String> texts = advertised.get();
        Listed now = last;
        if (now.leads != leads || !now.texts.equals(texts)) {
            now = new Listed(texts, leads, PortList.of(texts, leads));
            last = now;
        }
        return known.isPresent() && known.digest() != now.list.digest()
            && result.body().length + now.list.length() <= Result.MAX_BODY ? now.list : PortList.NONE;
    }
}
