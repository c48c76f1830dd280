package io.balsa.kv.client;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.RespWriter;
import io.balsa.kv.store.User;

/**
 * Reads from a Redis server in RESP2. A string above {@link Limits#VALUE_BYTES} is cut to one byte more than that,
 * which shows that it is too long without the memory for it.
 */
public final class RedisConnection implements AutoCloseable {
    private static final int LONGEST_LINE = 4096;
    private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d{1,9}):keys=([1-9]\\d{0,17})");

    private final Socket socket = new Socket();
    private final InputStream in;
    private final RespWriter writer;

    /** Connects and logs in; throws a {@link CallException} when the server refuses the login or the database. */
    public RedisConnection(HostPort address, int database, Connector access, Duration timeout) throws IOException {
        try {
            final int millis = Math.clamp(timeout.toMillis(), 1, Integer.MAX_VALUE);
            socket.connect(address.resolved(), millis);
            socket.setSoTimeout(millis);
            socket.setTcpNoDelay(true);
            final Socket outer = access.tls().isPresent() ? access.tls().get().secure(socket, address) : socket;
            in = new BufferedInputStream(outer.getInputStream());
            writer = new RespWriter(new BufferedOutputStream(outer.getOutputStream()));
            if (access.login() instanceof Connector.Login.Password(String user, String password)) {
                // Redis 5 knows no users.
                prepare(address,
                    user.equals(User.DEFAULT_NAME) ? words("AUTH", password) : words("AUTH", user, password));
            }
            prepare(address, database == 0 ? words("DBSIZE") : words("SELECT", database));
        } catch (IOException | CallException e) {
            socket.close();
            throw e;
        }
    }

    /** Makes a command of byte arrays, texts and numbers. */
    static List<byte[]> words(Object... words) {
        return Stream.of(words).map(word -> word instanceof byte[] bytes ? bytes : word.toString().getBytes(UTF_8))
            .toList();
    }

    private void prepare(HostPort address, List<byte[]> command) throws IOException {
        send(command);
        if (receive() instanceof KvReply.Failure failure) {
            // The answer to an unknown command quotes its arguments, the password among them.
            throw new CallException(CallException.Fate.REFUSED, "the source " + address + " refuses ("
                + failure.message().replaceFirst(", with args.*", "") + "); check its user, password and database");
        }
    }

    void send(List<byte[]> command) throws IOException {
        writer.strings(command);
    }

    KvReply receive() throws IOException {
        writer.flush();
        return read(0);
    }

    <R extends KvReply> R ask(Class<R> expected, Object... command) throws IOException {
        send(words(command));
        return expect(expected, receive());
    }

    /** Returns the number of keys in each database that has some, or nothing where the server refuses to tell. */
    public Optional<SortedMap<Integer, Long>> databases() throws IOException {
        send(words("INFO", "keyspace"));
        if (!(receive() instanceof KvReply.Bulk(byte[] info)) || info == null) {
            return Optional.empty();
        }
        final SortedMap<Integer, Long> keys = new TreeMap<>();
        DATABASE.matcher(new String(info, US_ASCII)).results()
            .forEach(line -> keys.put(Integer.valueOf(line.group(1)), Long.valueOf(line.group(2))));
        return Optional.of(keys);
    }

    /** Holds the answer to one step of a scan. */
    record Step(String cursor, List<byte[]> found) {
        boolean isLast() {
            return cursor.equals("0");
        }
    }

    Step scan(Object... command) throws IOException {
        final List<KvReply> items = ask(KvReply.Many.class, command).items();
        if (items.size() != 2) {
            throw notRedis();
        }
        return new Step(new String(string(items.get(0)), US_ASCII), strings(items.get(1)));
    }

    static List<byte[]> strings(KvReply reply) throws IOException {
        final List<byte[]> strings = new ArrayList<>();
        for (final KvReply item : expect(KvReply.Many.class, reply).items()) {
            strings.add(string(item));
        }
        return strings;
    }

    static byte[] string(KvReply reply) throws IOException {
        if (reply instanceof KvReply.Bulk(byte[] value) && value != null) {
            return value;
        }
        throw notRedis();
    }

    static <R extends KvReply> R expect(Class<R> expected, KvReply reply) throws IOException {
        if (!expected.isInstance(reply)) {
            throw reply instanceof KvReply.Failure failure ? new IOException(failure.message()) : notRedis();
        }
        return expected.cast(reply);
    }

    private KvReply read(int depth) throws IOException {
        final int kind = in.read();
        final byte[] line = line();
        return switch (kind) {
            case '+' -> new KvReply.Text(new String(line, US_ASCII));
            case '-' -> new KvReply.Failure(KvReply.Code.VERBATIM, new String(line, US_ASCII));
            case ':' -> new KvReply.Int(number(line));
            case '$' -> bulk(number(line));
            case '*' -> array(number(line), depth);
            default -> throw notRedis();
        };
    }

    private KvReply bulk(long length) throws IOException {
        if (length < 0) {
            return KvReply.Bulk.ABSENT;
        }
        final byte[] kept = in.readNBytes((int) Math.min(length, Limits.VALUE_BYTES + 1));
        in.skipNBytes(length - kept.length);
        line();
        return new KvReply.Bulk(kept);
    }

    private KvReply array(long length, int depth) throws IOException {
        if (depth >= Limits.REPLY_DEPTH || length > Limits.REPLY_VALUES) {
            throw notRedis();
        }
        final List<KvReply> items = new ArrayList<>();
        while (items.size() < length) {
            items.add(read(depth + 1));
        }
        return new KvReply.Many(KvReply.Shape.ARRAY, items);
    }

    private byte[] line() throws IOException {
        final ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\r'; next = in.read()) {
            if (next < 0 || line.size() == LONGEST_LINE) {
                throw next < 0 ? new EOFException("it closed the connection") : notRedis();
            }
            line.write(next);
        }
        in.skipNBytes(1);
        return line.toByteArray();
    }

    private static long number(byte[] line) throws IOException {
        if (!Decimal.isNumber(line)) {
            throw notRedis();
        }
        return Decimal.parse(line);
    }

    private static IOException notRedis() {
        return new IOException("it does not answer like Redis");
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
