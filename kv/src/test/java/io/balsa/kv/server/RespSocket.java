package io.balsa.kv.server;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import io.balsa.harness.Poll;

/** A plain client: sends what a test writes, and shows replies as {@code +OK}, {@code -ERR ...}, numbers and lists. */
public final class RespSocket implements AutoCloseable {
    private static final int READ_TIMEOUT_MS = Math.toIntExact(Poll.PATIENCE.toMillis());

    private final Socket socket;
    private final InputStream in;
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();

    public RespSocket(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    RespSocket(Socket connected) throws IOException {
        socket = connected;
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(READ_TIMEOUT_MS);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Adds a command to the next packet. */
    public RespSocket add(String... words) {
        raw("*" + words.length + "\r\n");
        for (final String word : words) {
            raw("$" + word.getBytes(StandardCharsets.UTF_8).length + "\r\n" + word + "\r\n");
        }
        return this;
    }

    public RespSocket raw(String text) {
        unsent.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    public void send() throws IOException {
        socket.getOutputStream().write(unsent.toByteArray());
        unsent.reset();
    }

    /** Sends a request again and again without reading, until a send fails. */
    void sendUntilCutOff(String... words) {
        Poll.await("a send fails", () -> {
            try {
                add(words).send();
                return false;
            } catch (IOException cutOff) {
                return true;
            }
        });
    }

    public Object ask(String... words) throws IOException {
        add(words).send();
        return read();
    }

    public List<Object> read(int replies) throws IOException {
        final List<Object> all = new ArrayList<>();
        for (int i = 0; i < replies; i++) {
            all.add(read());
        }
        return all;
    }

    public Object read() throws IOException {
        final String line = line();
        if (line == null) {
            return "closed";
        }
        return switch (line.charAt(0)) {
            case '+', '-' -> line;
            case ':' -> Long.parseLong(line.substring(1));
            case '$' -> {
                final int length = Integer.parseInt(line.substring(1));
                if (length < 0) {
                    yield "absent";
                }
                final String text = new String(in.readNBytes(length), StandardCharsets.UTF_8);
                in.readNBytes(2);
                yield text;
            }
            case '_', ',' -> line;
            case '%' -> "%" + read(2 * Integer.parseInt(line.substring(1)));
            case '~', '>' -> line.substring(0, 1) + read(Integer.parseInt(line.substring(1)));
            case '*' -> line.equals("*-1") ? "absent" : read(Integer.parseInt(line.substring(1)));
            default -> throw new IOException("not RESP: " + line);
        };
    }

    private String line() throws IOException {
        final ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                return null;
            }
            line.write(next);
        }
        return line.toString(StandardCharsets.UTF_8).stripTrailing();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
