package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientPort;
import io.balsa.client.Query;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.Feed;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.MachineCodecs;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;

/**
 * Counts commands at one of three embedded members. As a program it runs member 0 on the last release, so it uses only
 * what that has. It answers the line {@code count} from its state, and {@code level} and {@code call} through a client.
 */
class CountingMember implements StateMachine<Long> {
    private static final Query<String, Long> COUNT = new Query<>("count", Codec.STRING, Codec.LONG);
    private static final MachineCodecs<String, Long> CODECS = new MachineCodecs<>(Codec.STRING, Codec.LONG);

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

    /** Starts a member with this state machine, and with sessions. */
    RaftNode<Long> runAt(BalsaNode member) {
        return member.start(ExactlyOnce.of(this, Codec.LONG));
    }

    /** Opens the port of the member that runs this state machine. */
    ClientPort openPort(RaftNode<Long> node, int first) {
        return ClientPort.on(clientPorts(first).get(node.status().nodeId())).serve(node, Codec.STRING, Codec.LONG)
            .answer(node, COUNT, question -> count).start();
    }

    /** Uses a stream, a session with a repeated command, a query, the feed and the status. Returns what they gave. */
    static String callAll(BalsaClient client) {
        final RaftStatus leader = client.admin().leaderStatus(PATIENCE);
        final List<Long> replies = new ArrayList<>();
        try (CommandStream<String, Long> stream = client.stream(CODECS, PATIENCE)) {
            replies.add(stream.submitAsync("a", PATIENCE).join().orElseThrow());
        }
        final long session = client.openSession(PATIENCE).orElseThrow();
        for (int attempt = 0; attempt < 2; attempt++) {
            replies.add(client.submit(new CommandId(session, 1, 1), "b", CODECS, PATIENCE).orElseThrow());
        }
        client.closeSession(session, PATIENCE).orElseThrow();

        return "leader " + leader.nodeId() + ", replies " + replies + ", count "
            + client.query(COUNT, "", Reading.LEADER, PATIENCE) + ", fed " + twoCommands(client, leader.lastIndex());
    }

    private static List<String> twoCommands(BalsaClient client, long afterIndex) {
        final List<String> commands = new ArrayList<>();
        Feed.Position position = Feed.Position.after(afterIndex);
        while (commands.size() < 2) {
            final Feed.Batch<byte[]> batch = (Feed.Batch<byte[]>) client.feed(position, 1 << 16, PATIENCE);
            for (final Feed.Entry<byte[]> entry : batch.entries()) {
                if (entry instanceof Feed.Command<byte[]> command) {
                    commands.add(Codec.STRING.decode(command.command()));
                }
            }
            position = batch.next();
        }
        return commands;
    }

    /** Takes the first port, the directory, and whether the member founds the group. Else a wiped one is rebuilt. */
    public static void main(String[] args) throws IOException {
        final int first = Integer.parseInt(args[0]);
        final boolean founds = Boolean.parseBoolean(args[2]);
        final CountingMember machine = new CountingMember();
        try (RaftNode<Long> node = machine.runAt(member(0, first, Path.of(args[1])).bootstrap(founds).rebuild(!founds));
             ClientPort port = machine.openPort(node, first);
             BalsaClient client = BalsaClient.of(clientPorts(first)).open();
             BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                final Object answer = switch (line) {
                    case "count" -> node.read(() -> machine.count, PATIENCE);
                    case "level" -> client.admin().leaderStatus(PATIENCE).members().membership().level();
                    default -> callAll(client);
                };
                System.out.println(port.failure().orElse(line + " " + answer));
            }
        }
    }
}
