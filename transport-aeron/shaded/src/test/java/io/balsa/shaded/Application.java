package io.balsa.shaded;

import static io.balsa.harness.Poll.PATIENCE;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.aeron.ClusterKey;
import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.harness.Poll;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandStream;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;
import org.agrona.concurrent.UnsafeBuffer;

/** Runs one host of {@link ShadedJarIT}: its members, a port, a client of the other host, and an Aeron of its own. */
final class Application {
    static final int COMMANDS = 20;
    /** Makes each command a run of datagrams. */
    static final int LENGTH = 20_000;

    private static final Map<Integer, String> MEMBERS =
        Map.of(0, "10.0.0.1:7000", 1, "10.0.0.2:7000", 2, "10.0.0.2:7002");
    private static final String OWN_CHANNEL = "aeron:udp?endpoint=127.0.0.1:9000|term-length=64k";

    private Application() {
    }

    /** Takes the test's folder, this host and the other host. Prints a line after each step, and waits for a line. */
    public static void main(String[] args) throws IOException {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            thread.getThreadGroup().uncaughtException(thread, failure);
            System.exit(1); // the members' threads would keep the test waiting
        });
        final Path dir = Path.of(args[0]);
        final String host = args[1];
        final MediaDriver driver = MediaDriver.launch(new MediaDriver.Context()
            .aeronDirectoryName(dir.resolve(host).toString()).threadingMode(ThreadingMode.SHARED));

        final List<Member> members = new ArrayList<>();
        MEMBERS.forEach((id, address) -> {
            if (address.startsWith(host)) {
                members.add(start(id, dir));
            }
        });
        final ClientKey key = ClientKey.read(dir.resolve("client.key"));
        ClientPort.on(host + ":8000").keys(ClientKeys.parse("other " + key.text() + " submit"))
            .bufferDirectory(dir).serve(members.getFirst().node()).start();
        report("started");

        final CommandStream<Text, Long> stream = BalsaClient.of(List.of(args[2] + ":8000")).cluster("texts").key(key)
            .bufferDirectory(dir).open().stream(RecordCodec.ofMachine(Lengths.class), PATIENCE);
        for (int i = 0; i < COMMANDS; i++) {
            stream.submitAsync(new Text("x".repeat(LENGTH)), PATIENCE).join().orElseThrow();
        }
        report("submitted");

        report(members.stream().map(member -> member.node().read(member.state()::snapshot, PATIENCE)).toList());
        sendThrough(driver);
        report(MediaDriver.class.getPackage().getImplementationVersion());
    }

    private static Member start(int id, Path dir) {
        final Lengths state = new Lengths();
        return new Member(TypedNode.start(BalsaNode.of(id, MEMBERS, dir.resolve("member" + id)).cluster("texts")
            .bootstrap(true).clusterKey(ClusterKey.read(dir.resolve("cluster.key")))
            .network(network -> network.directoryBase(dir)), state), state);
    }

    private static void sendThrough(MediaDriver driver) {
        try (Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()))) {
            final Subscription in = aeron.addSubscription(OWN_CHANNEL, 1);
            final Publication out = aeron.addPublication(OWN_CHANNEL, 1);
            Poll.await("the application's message is sent", () -> out.offer(new UnsafeBuffer(new byte[8])) > 0);
            Poll.await("it arrives", () -> in.poll((buffer, offset, length, header) -> {}, 1) == 1);
        }
    }

    private static void report(Object line) throws IOException {
        System.out.println(line);
        if (System.in.read() < 0) {
            System.exit(0);
        }
    }

    private record Member(TypedNode<Text, Long> node, Lengths state) {
    }

    record Text(String value) {
    }

    /** Sums the lengths of the texts. */
    static final class Lengths implements TypedMachine<Text, Long, Long> {
        private long sum;

        @Override
        public Long apply(Text text) {
            sum += text.value().length();
            return sum;
        }

        @Override
        public Long snapshot() {
            return sum;
        }

        @Override
        public void restore(Long state) {
            sum = state;
        }
    }
}
