package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.node.BalsaNode;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;

/**
 * Counts commands at one of three embedded members. As a program it runs member 0, and answers the line
 * {@code count} from its state, and {@code level} through an administration client. It uses only what 1.3.0 has.
 */
class CountingMember implements StateMachine<Long> {
    private long count;

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        return ++count;
    }

    @Override
    public Optional<View> freeze() {
        final byte[] frozen = Codec.LONG.encode(count);
        return Optional.of(out -> out.write(frozen));
    }

    @Override
    public void restore(InputStream state) throws IOException {
        count = Codec.LONG.decode(state.readAllBytes());
    }

    /** The group takes nine ports from {@code first} on: two for each member, and then the client ports. */
    static BalsaNode member(int id, int first, Path dir) {
        return BalsaNode.of(id, Map.of(0, address(first), 1, address(first + 2), 2, address(first + 4)),
            dir.resolve("member" + id));
    }

    static List<String> clientPorts(int first) {
        return List.of(address(first + 6), address(first + 7), address(first + 8));
    }

    private static String address(int port) {
        return "127.0.0.1:" + port;
    }

    /** Takes the first port and the directory. A wiped member is rebuilt. */
    public static void main(String[] args) throws IOException {
        final int first = Integer.parseInt(args[0]);
        final CountingMember machine = new CountingMember();
        try (RaftNode<Long> node = member(0, first, Path.of(args[1])).rebuild(true).start(machine);
             ClientPort port = ClientPort.on(clientPorts(first).getFirst()).serve(node).start();
             BalsaClient client = BalsaClient.of(clientPorts(first)).open();
             BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                final long answer = line.equals("count") ? node.read(() -> machine.count, PATIENCE)
                    : client.admin().leaderStatus(PATIENCE).members().membership().level();
                System.out.println(port.failure().orElse(line + " " + answer));
            }
        }
    }
}
