package io.balsa.benchmarks.rig.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.balsa.benchmarks.rig.load.Caller;
import io.balsa.benchmarks.rig.load.Command;
import io.balsa.benchmarks.rig.load.CountedLoop;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a server with many clients is sent. */
@Tag("system")
final class RespSubjectTest {
    private static final int CONNECTIONS = 5;
    private static final String VALUE = "v".repeat(50);

    private final Set<Socket> writers = ConcurrentHashMap.newKeySet();
    private ServerSocket server;
    private RespSubject subject;
    private Caller caller;
    private volatile String toSet = "+OK\r\n";

    @BeforeEach
    void start() throws Exception {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::accept);
        subject = new RespSubject(new Nodes() {
            @Override
            public void start() {
            }

            @Override
            public void close() {
            }
        }, List.of("127.0.0.1:" + server.getLocalPort()), RespSubject.Writes.SET);
        caller = new Caller(subject);
        subject.start(caller);
    }

    @AfterEach
    void stop() throws IOException {
        subject.close();
        server.close();
    }

    @Test
    void eachOperationUnderWayHasAConnection() throws Exception {
        CountedLoop.run(caller, caller.writes(Command.all(64)), CONNECTIONS);
        assertEquals(CONNECTIONS, writers.size());
        CountedLoop.run(caller, subject::read, CONNECTIONS);
        CountedLoop.run(caller, subject::ping, 1);
    }

    @Test
    void anErrorEndsTheRun() {
        toSet = "-ERR no\r\n";
        final Exception failure = assertThrows(IllegalStateException.class,
            () -> caller.closedLoop(caller.writes(Command.all(64)), 1, Poll.PATIENCE.toNanos()));
        assertTrue(failure.getMessage().endsWith("-ERR no"), failure.getMessage());
    }

    private void accept() {
        try {
            while (true) {
                final Socket socket = server.accept();
                Thread.ofVirtual().start(() -> serve(socket));
            }
        } catch (IOException closed) {
            // the test is over
        }
    }

    private void serve(Socket socket) {
        try (socket; BufferedReader in = new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.ISO_8859_1))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                final String reply = switch (line) {
                    case "SET" -> {
                        writers.add(socket);
                        yield toSet;
                    }
                    case "GET" -> "$50\r\n" + VALUE + "\r\n";
                    case "PING" -> "+PONG\r\n";
                    case "INFO" -> "$11\r\nrole:master\r\n";
                    default -> "";
                };
                socket.getOutputStream().write(reply.getBytes(StandardCharsets.ISO_8859_1));
            }
        } catch (IOException closed) {
            // by the subject
        }
    }
}
