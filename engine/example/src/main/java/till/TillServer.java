package till;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Future;

import io.balsa.aeron.ClientKeys;
import io.balsa.client.ClientPort;
import io.balsa.client.Query;
import io.balsa.node.BalsaNode;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedMachine;
import io.balsa.typed.TypedNode;

/** Runs one member of the till. An argument chooses the release, where a real service would have a jar for each. */
final class TillServer {
    /**
     * Arguments: id (0 to 2), directory, the first of nine ports, the key list, {@code first} or {@code second}, and
     * {@code new} at the founding.
     */
    public static void main(String[] args) throws InterruptedException {
        switch (args[4]) {
            case "first" -> serve(args, new till.first.Till(), till.first.Till.State.class);
            case "second" -> serve(args, new till.second.Till(), till.second.Till.State.class);
            default -> throw new IllegalArgumentException("the release is first or second, not " + args[4]);
        }
    }

    static <S> Query<String, S> stateAs(Class<S> type) {
        return new Query<>("state", Codec.STRING, RecordCodec.of(type).exact());
    }

    private static <C, R, S> void serve(String[] args, TypedMachine<C, R, S> machine, Class<S> state)
        throws InterruptedException {
        final int id = Integer.parseInt(args[0]);
        final int base = Integer.parseInt(args[2]); // three for clients, then two for each member's peers
        final BalsaNode member = BalsaNode
            .of(id, Map.of(0, address(base + 3), 1, address(base + 5), 2, address(base + 7)), Path.of(args[1]))
            .cluster("till").bootstrap(args.length > 5 && args[5].equals("new"))
            .raft(config -> config.advertise(address(base + id)));
        try (TypedNode<C, R> node = TypedNode.start(member, machine)) {
            final ClientPort port = ClientPort.on(address(base + id)).keys(ClientKeys.read(Path.of(args[3])))
                .serve(node).answer(node, stateAs(state), unused -> machine.snapshot()).start();
            try (port) {
                Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                    port.close(); // first, so that its clients move on at once
                    node.close();
                }));
                final Future<?> ended = node.raft().ended();
                boolean wasReady = false;
                while (!ended.isDone() && port.failure().isEmpty()) {
                    if (!wasReady && isReady(node.raft())) {
                        System.out.println("ready"); // a rollout waits for this line
                        wasReady = true;
                    }
                    Thread.sleep(100);
                }
                port.failure().or(node.raft().ended()::join)
                    .ifPresent(why -> { System.err.println(why); System.exit(1); });
            }
        }
    }

    /** Returns whether the member has caught up, and awaits no check of its state. */
    static boolean isReady(RaftNode<?> node) {
        final ReadOutcome read = node.awaitReadable(Reading.ANYWHERE, Duration.ofSeconds(1));
        final RaftStatus status = node.metrics().status(); // unlike status(), it has the index -1 until the check
        return read instanceof ReadOutcome.Readable && status.stateCheck().index() >= 0
            && status.stateCheck().mismatch().isEmpty() && status.failure().isEmpty();
    }

    private static String address(int port) { return "127.0.0.1:" + port; }
}
