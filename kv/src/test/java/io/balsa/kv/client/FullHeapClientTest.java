package io.balsa.kv.client;

import static io.balsa.kv.store.Commands.bytes;
import static io.balsa.kv.store.Commands.command;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;

import io.balsa.harness.FullHeap;
import io.balsa.harness.Jvm;
import io.balsa.harness.Poll;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.resp.Connector;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.RespConnection;
import io.balsa.kv.server.FakeNodes;
import io.balsa.kv.wire.OpCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
final class FullHeapClientTest {
    @Test
    void callsAfterAFullHeapGetTheirOwnRepliesOrTimeOut() throws Exception {
        try (FakeNodes nodes = new FakeNodes(1, Poll.NEVER)) {
            Jvm.withFlags(Service.class, "-Xmx24m", "-XX:+UseSerialGC").with(nodes.address(0)).run().expect(0);
        }
    }

    static final class Service {
        private static boolean fillsAfterSending;

        private Service() {
        }

        public static void main(String[] arguments) throws IOException {
            loseTheReplyToAWrite(arguments[0]);
            loseALongReply(arguments[0]);
            timeOutAtASilentPort();
        }

        private static void loseTheReplyToAWrite(String address) {
            try (ClientCalls plain = new ClientCalls(List.of(HostPort.parse(address)), Poll.NEVER, Connector.PLAIN);
                 ClientCalls calls = plain.sibling(Service::exchange)) {
                assertEquals(new KvReply.Int(1), calls.write(command(OpCode.APPEND, "a", "x")));
                fillsAfterSending = true;
                runOutOfHeap(() -> calls.write(command(OpCode.APPEND, "a", "x")));
                fillsAfterSending = false;
                assertEquals(new KvReply.Int(5), calls.write(command(OpCode.APPEND, "b", "other")));
            }
        }

        private static KvReply exchange(RespConnection connection, List<byte[]> words, long deadlineNs)
            throws IOException {
            connection.send(words);
            connection.flush();
            if (fillsAfterSending) {
                FullHeap.fill();
            }
            return connection.receive(deadlineNs);
        }

        private static void loseALongReply(String address) {
            try (KvClient client = KvClient.connect(List.of(address), Poll.NEVER)) {
                final byte[] value = new byte[Limits.VALUE_BYTES];
                client.set(bytes("long"), value);
                assertArrayEquals(value, client.get(bytes("long")).orElseThrow());
                final byte[][] roomForTheRequest = {new byte[Limits.VALUE_BYTES / 2]};
                runOutOfHeap(() -> {
                    FullHeap.fill();
                    roomForTheRequest[0] = null;
                    client.get(bytes("long"));
                });
                assertArrayEquals(bytes("other"), client.get(bytes("b")).orElseThrow());
                assertEquals(value.length, client.append(bytes("second"), value));
            }
        }

        private static void timeOutAtASilentPort() throws IOException {
            try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
                 KvClient client =
                     KvClient.connect(List.of("127.0.0.1:" + silent.getLocalPort()), Duration.ofMillis(50))) {
                assertThrows(KvException.Unavailable.class, () -> client.get(bytes("a")));
                runOutOfHeap(() -> {
                    FullHeap.fill();
                    client.get(new byte[Limits.KEY_BYTES]);
                });
                assertThrows(KvException.Unavailable.class, () -> client.get(bytes("a")));
            }
        }

        private static void runOutOfHeap(Runnable call) {
            assertThrows(OutOfMemoryError.class, () -> {
                try {
                    call.run();
                } finally {
                    FullHeap.free();
                }
            });
        }
    }
}
