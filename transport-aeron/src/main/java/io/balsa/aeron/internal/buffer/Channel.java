package io.balsa.aeron.internal.buffer;

import java.net.InetSocketAddress;

import io.balsa.aeron.internal.Endpoints;

/**
 * Describes the publications of one stream to one port.
 *
 * @param term       the length of their terms, unless a {@code TermChange} has lengthened them
 * @param unsent     how many bytes may wait to be sent
 * @param mtu        the longest datagram
 * @param parameters the end of their URI
 */
public record Channel(InetSocketAddress address, int term, int unsent, int mtu, String parameters) {
    public Channel(InetSocketAddress address, int term, int unsent, int mtu) {
        this(address, term, unsent, mtu, "");
    }

    public Channel with(String moreParameters) {
        return new Channel(address, term, unsent, mtu, parameters + moreParameters);
    }

    /** Names a publication whose pages are reserved at once. */
    public String uri() {
        return uri(term) + "|sparse=false";
    }

    /** Names a publication whose pages a {@link LogAllocator} may reserve beside the loop. */
    public String sparseUri(int termLength) {
        return uri(termLength) + "|sparse=true";
    }

    private String uri(int termLength) {
        return Endpoints.channel(address) + "|term-length=" + termLength + "|pub-wnd="
            + publicationWindow(termLength) + "|mtu=" + mtu + parameters;
    }

    public int publicationWindow(int termLength) {
        return Math.min(unsent, termLength / 2);
    }
}
