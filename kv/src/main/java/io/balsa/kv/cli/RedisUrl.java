package io.balsa.kv.cli;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.kv.resp.HostPort;

/**
 * Holds the parts of {@code redis[s]://[[user:]password@]host[:port][/database]}, or of a plain {@code host:port}. No
 * message of it quotes a URL, since any part of a wrong one may belong to the password.
 */
record RedisUrl(HostPort address, boolean tls, Optional<String> user, Optional<String> password, OptionalInt database) {
    private static final int USUAL_PORT = 6379;
    private static final Pattern URL = Pattern.compile("(?is)redis(?<tls>s)?://(?:(?<login>.*)@)?"
        + "(?<host>\\[[0-9a-z:.%]+]|[^\\s\\[\\]:/?#@]+)(?::(?<port>\\d{1,5}))?(?:/(?<database>\\d{1,9})?)?");

    /**
     * Reads an address.
     *
     * @param hasPassword whether the password comes from elsewhere, so that one word before the host names the user
     * @throws IllegalArgumentException when it has neither form
     */
    static RedisUrl parse(String text, boolean hasPassword) {
        if (!text.contains("/") && !text.contains("@")) {
            return new RedisUrl(HostPort.parse(text), false, Optional.empty(), Optional.empty(), OptionalInt.empty());
        }
        final Matcher url = URL.matcher(text);
        if (!url.matches()) {
            throw new IllegalArgumentException("a URL is redis://[[USER:]PASSWORD@]HOST[:PORT][/DB], or the same with "
                + "rediss:// for TLS; it takes no options after '?'");
        }
        final int port = url.group("port") == null ? USUAL_PORT : Integer.parseInt(url.group("port"));
        if (port > 0xFFFF) {
            throw new IllegalArgumentException("the port of the URL is above 65535");
        }
        final String login = url.group("login") == null ? "" : url.group("login");
        final int colon = login.indexOf(':');
        final String user = colon >= 0 ? login.substring(0, colon) : hasPassword ? login : "";
        final String password = colon < 0 && hasPassword ? "" : login.substring(colon + 1);
        return new RedisUrl(HostPort.parse(url.group("host") + ":" + port), url.group("tls") != null, decoded(user),
            decoded(password), url.group("database") == null ? OptionalInt.empty()
                : OptionalInt.of(Integer.parseInt(url.group("database"))));
    }

    private static Optional<String> decoded(String part) {
        final String wrong = "the user or password of the URL has an escape that is no UTF-8; write % itself as %25";
        final String text;
        try {
            text = URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8); // a plus is no blank here
        } catch (IllegalArgumentException quotesThePassword) {
            throw new IllegalArgumentException(wrong);
        }
        if (text.indexOf('\uFFFD') >= 0) {
            throw new IllegalArgumentException(wrong);
        }
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
