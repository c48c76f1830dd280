package io.balsa.monitor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** Holds one request of HTTP/1.x and writes its response. A body is never read: it ends the connection. */
final class Exchange {
    static final int MAX_HEAD_BYTES = 64 << 10;

    private static final Pattern REQUEST =
        Pattern.compile("([A-Z]+) (?:https?://[^/ ]+)?(/[^? ]*)(?:\\?([^ ]*))? HTTP/1\\.([01])");
    private static final Pattern FIELD = Pattern.compile("([!-9;-~]+):([\\t -~\\x80-\\xFF]*)");
    /** Matches an item of {@code Accept-Encoding} that names gzip with a weight above zero. */
    private static final Pattern GZIP = Pattern.compile("(?i)gzip(\\s*;\\s*q=(1|0\\.0*[1-9])[.\\d]*)?");
    private static final Map<Integer, String> PHRASES = Map.of(200, "OK", 400, "Bad Request", 401, "Unauthorized",
        403, "Forbidden", 404, "Not Found", 405, "Method Not Allowed", 421, "Misdirected Request",
        500, "Internal Server Error", 503, "Service Unavailable");

    private final InetAddress client;
    private final boolean hasCertificate;
    private final Matcher request;
    private final boolean isWellFormed;
    private final Map<String, String> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final StringBuilder responseFields = new StringBuilder();
    private boolean compresses;

    /** Holds an answer in text. */
    record Reply(int status, String type, String body) {
        static Reply line(int status, String text) {
            return new Reply(status, "text/plain", text + "\n");
        }
    }

    Exchange(String head, InetAddress client, boolean hasCertificate) {
        this.client = client;
        this.hasCertificate = hasCertificate;
        final List<String> lines = head.strip().lines().toList();
        request = REQUEST.matcher(lines.isEmpty() ? "" : lines.getFirst());
        boolean sound = head.length() < MAX_HEAD_BYTES && request.matches();
        for (int i = 1; sound && i < lines.size(); i++) {
            final Matcher field = FIELD.matcher(lines.get(i));
            sound = field.matches();
            if (sound) {
                fields.putIfAbsent(field.group(1), field.group(2).strip());
            }
        }
        isWellFormed = sound;
    }

    /** Reads up to the empty line that ends a request's head, and {@link #MAX_HEAD_BYTES} bytes at most. */
    static String readHead(InputStream in) throws IOException {
        final StringBuilder head = new StringBuilder();
        int lineEnds = 0;
        while (lineEnds < 2 && head.length() < MAX_HEAD_BYTES) {
            final int next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
            head.append((char) next);
            if (next != '\r') {
                lineEnds = next == '\n' ? lineEnds + 1 : 0;
            }
            if (next < ' ' && next != '\r' && next != '\n' && next != '\t') {
                return ""; // such as TLS, whose client would wait in vain
            }
        }
        return head.toString();
    }

    /** Tells whether this is HTTP. Only then it has a method, a path and a query. */
    boolean isWellFormed() {
        return isWellFormed;
    }

    String method() {
        return request.group(1);
    }

    String path() {
        return request.group(2);
    }

    String query() {
        return Objects.toString(request.group(3), "");
    }

    /** Returns the first header of this name; empty if there is none. */
    String header(String name) {
        return fields.getOrDefault(name, "");
    }

    InetAddress client() {
        return client;
    }

    boolean hasCertificate() {
        return hasCertificate;
    }

    boolean keepsConnection() {
        return isWellFormed && request.group(4).equals("1")
            && !header("Connection").toLowerCase(Locale.ROOT).contains("close")
            && !fields.containsKey("Content-Length") && !fields.containsKey("Transfer-Encoding");
    }

    /** Adds a header to the response. */
    void add(String name, String value) {
        responseFields.append(name).append(": ").append(value).append("\r\n");
    }

    /** Has the response's body compressed, if the client accepts gzip. */
    void compressIfAccepted() {
        compresses = Stream.of(header("Accept-Encoding").split(",", -1)).map(String::strip)
            .anyMatch(GZIP.asMatchPredicate());
        if (compresses) {
            add("Content-Encoding", "gzip");
        }
    }

    private static byte[] compressed(byte[] plain) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(bytes)) {
            gzip.write(plain);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    byte[] response(Reply reply) {
        final byte[] plain = reply.body.getBytes(UTF_8);
        final byte[] body = compresses ? compressed(plain) : plain;
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(("HTTP/1.1 " + reply.status + " " + PHRASES.getOrDefault(reply.status, "") + "\r\n"
            + responseFields + "Content-Type: " + reply.type + "; charset=utf-8\r\nContent-Length: " + body.length
            + (keepsConnection() ? "" : "\r\nConnection: close") + "\r\n\r\n").getBytes(ISO_8859_1));
        if (!isWellFormed || !method().equals("HEAD")) {
            bytes.writeBytes(body);
        }
        return bytes.toByteArray();
    }
}
