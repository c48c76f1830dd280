package io.balsa.benchmarks.drill;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

import io.balsa.aeron.Endpoint;
import org.agrona.CloseHelper;

/** Sends commands to one node of the store as a Redis client does, without sessions or retries. */
final class StoreConnection implements AutoCloseable {
    /** Longer than the 5 s for which a node tries. */
    private static final int TIMEOUT_MS = 7_000;
    private static final String END = "\r\n";
    private static final Set<String> NOT_EXECUTED =
        Set.of("-UNAVAILABLE", "-OVERLOADED", "-DISKFULL", "-OOM", "-REVISION");
    /** The leader answers so when a pause or a busy computer has used up the 3 s that a script's commands may take. */
    private static final String TOO_SLOW = "-ERR the script or transaction has run for too long; nothing was changed";

    private final Supplier<String> address;
    private final boolean readsHere;
    private final Journal journal;
    private boolean outlivesErrors;
    private Socket socket;
    private DataInputStream in;

    sealed interface Answer {}

    /** Holds the strings and numbers of a reply in their order; nil is the empty string. */
    record Done(List<String> reply) implements Answer {
    }

    /** The commands had no effect. */
    record Refused() implements Answer {
    }

    /** The commands may have had an effect, or may yet have one. */
    record Unknown() implements Answer {
    }

    /** With {@code readsHere} the node serves reads itself, also as a follower. */
    StoreConnection(Supplier<String> address, boolean readsHere, Journal journal) {
        this.address = address;
        this.readsHere = readsHere;
        this.journal = journal;
    }

    /** Keeps the socket after an error reply from now on, as libraries do. Returns this connection. */
    StoreConnection outlivingErrors() {
        outlivesErrors = true;
        return this;
    }

    /** Tells whether the next commands go over the socket of the last ones. */
    boolean isOpen() {
        return socket != null;
    }

    /** Sends the commands at once, and returns the answer to the last. An unexpected error is a finding. */
    Answer ask(List<List<String>> commands) {
        boolean isSent = false;
        try {
            if (socket == null) {
                socket = new Socket();
                socket.setTcpNoDelay(true);
                socket.setSoTimeout(TIMEOUT_MS);
                socket.connect(resolve(address.get()), TIMEOUT_MS);
                in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
                final List<String> mode = List.of(readsHere ? "READONLY" : "READWRITE");
                final List<String> answer = exchange(List.of(mode));
                if (!answer.equals(List.of("OK"))) {
                    journal.finding("store: " + mode + " was answered " + answer);
                }
            }
            isSent = true;
            final List<String> reply = exchange(commands);
            final Optional<String> error = reply.stream().filter(word -> word.startsWith("-")).findFirst();
            if (error.isEmpty()) {
                return new Done(reply);
            }
            if (!outlivesErrors) {
                close(); // the node may have been replaced
            }
            if (isRefusal(reply)) {
                return new Refused();
            }
            if (!code(error.get()).equals("-UNKNOWN")) {
                journal.finding("store: " + commands + " was answered " + reply);
            }
            return new Unknown();
        } catch (IOException e) {
            close();
            return isSent ? new Unknown() : new Refused();
        }
    }

    /** Returns whether the store says, by a documented error, that the request had no effect. */
    static boolean isRefusal(List<String> reply) {
        return reply.size() == 1 && (NOT_EXECUTED.contains(code(reply.getFirst())) || reply.contains(TOO_SLOW));
    }

    static String code(String error) {
        return error.split(" ", 2)[0];
    }

    static byte[] encode(List<List<String>> commands) {
        final StringBuilder request = new StringBuilder();
        for (List<String> words : commands) {
            request.append('*').append(words.size()).append(END);
            words.forEach(word -> request.append('$').append(word.length()).append(END).append(word).append(END));
        }
        return request.toString().getBytes(StandardCharsets.US_ASCII);
    }

    private List<String> exchange(List<List<String>> commands) throws IOException {
        socket.getOutputStream().write(encode(commands));
        final List<String> reply = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            reply.clear();
            read(reply);
        }
        return reply;
    }

    /** The drill's values hold no line ends, and none begins with a minus. */
    private void read(List<String> reply) throws IOException {
        final String line = line(in);
        switch (line.charAt(0)) {
            case '*' -> {
                for (int left = Integer.parseInt(line.substring(1)); left > 0; left--) {
                    read(reply);
                }
            }
            case '$' -> reply.add(line.equals("$-1") ? "" : line(in));
            case '-' -> reply.add(line);
            default -> reply.add(line.substring(1));
        }
    }

    static String line(DataInputStream in) throws IOException {
        final StringBuilder line = new StringBuilder();
        for (int next = in.readUnsignedByte(); next != '\n'; next = in.readUnsignedByte()) {
            line.append((char) next);
        }
        return line.substring(0, line.length() - 1);
    }

    @Override
    public void close() {
        CloseHelper.quietClose(socket);
        socket = null;
    }

    /** Resolves {@code host:port}. */
    static InetSocketAddress resolve(String address) {
        final Endpoint endpoint = Endpoint.parse(address);
        return new InetSocketAddress(endpoint.host(), endpoint.port());
    }
}
