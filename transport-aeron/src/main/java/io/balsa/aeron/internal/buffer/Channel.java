package io.balsa.aeron;

import java.net.InetSocketAddress;

/**
 * Describes the publications of one stream to one port.
 *
 * @param term   the length of their terms, unless a {@link TermChange} has lengthened them
 * @param unsent how many bytes may wait to be sent
 * @param mtu    the longest datagram
 */
record Channel(InetSocketAddress address, int term, int unsent, int mtu) {
    /** Names a publication whose pages Aeron allocates. */
    String uri() {
        return uri(term) + "|sparse=false";
    }

    /** Names a publication whose pages a {@link LogAllocator} allocates. */
    String sparseUri(int termLength) {
        return uri(termLength) + "|sparse=true";
    }

    private String uri(int termLength) {
        return Endpoints.channel(address) + "|term-length=" + termLength + "|pub-wnd="
            + publicationWindow(termLength) + "|mtu=" + mtu;
    }

    int publicationWindow(int termLength) {
        return Math.min(unsent, termLength / 2);
    }
}
