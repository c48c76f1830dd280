package io.balsa.monitor;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Holds the host, in lower case, and the port of a URL. An IPv6 address keeps its brackets. */
record Authority(String host, int port) {
    private static final Pattern FORM = Pattern.compile("(\\[[0-9a-f:.]+]|[\\w.-]+)(?::(\\d{1,5}))?");
    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");

    static Optional<Authority> parse(String text, int defaultPort) {
        final Matcher parts = FORM.matcher(text.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            return Optional.empty();
        }
        final int port = parts.group(2) == null ? defaultPort : Integer.parseInt(parts.group(2));
        return port > 0xFFFF ? Optional.empty() : Optional.of(new Authority(parts.group(1), port));
    }

    boolean isNumeric() {
        return host.startsWith("[") || IPV4.matcher(host).matches();
    }

    boolean isLocalhost() {
        return host.equals("localhost") || host.equals("127.0.0.1") || host.equals("[::1]");
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
