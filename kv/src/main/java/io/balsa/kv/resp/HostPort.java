package io.balsa.kv.resp;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.raft.shared.AddressText;

/** An address as people write it: {@code host:port}, an IPv6 host in brackets. */
public record HostPort(String host, int port) {
    /**
     * Parses {@code host:port} without resolving the host, and removes the brackets of an IPv6 host.
     *
     * @throws IllegalArgumentException when the text is not one address, or has a login before the host
     */
    public static HostPort parse(String text) {
        if (text.contains("@")) { // later messages quote the host, which would hold a Redis password
            throw AddressText.refusal(text);
        }
        return AddressText.parse(text, HostPort::new);
    }

    /** Resolves the host at each call, since its address may change. An unknown host gives an unresolved address. */
    public InetSocketAddress resolved() {
        return new InetSocketAddress(host, port);
    }

    /** Returns every address of the host, of which {@link #resolved} returns the first. */
    public List<InetSocketAddress> allResolved() {
        try {
            return Stream.of(InetAddress.getAllByName(host)).map(each -> new InetSocketAddress(each, port)).toList();
        } catch (UnknownHostException e) {
            return List.of(InetSocketAddress.createUnresolved(host, port));
        }
    }

    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
