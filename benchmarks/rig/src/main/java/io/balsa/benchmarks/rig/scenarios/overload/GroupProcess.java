package io.balsa.benchmarks.rig.scenarios.overload;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

import io.balsa.aeron.ClientKey;
import io.balsa.benchmarks.hosts.Responder;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.spi.RaftException;

/**
 * Reaches a {@link SlowGroup} in another process, from clients in this one. That process runs one group after another,
 * and so stays warm.
 */
final class GroupProcess implements LoadedGroup {
    private static final String COUNT = "count";
    private static final String STOP = "stop";

    private final Responder process;
    private final RemoteCallers callers;

    /** Starts a group in a process that runs {@link #main}. */
    GroupProcess(Responder process, boolean hasKeys, int callBytes) {
        this.process = process;
        final List<String> contact = ask(Boolean.toString(hasKeys));
        callers = new RemoteCallers(contact.subList(0, Subject.NODES),
            hasKeys ? Optional.of(ClientKey.parse(contact.getLast())) : Optional.empty(), callBytes);
    }

    /** Answers the lines of its input, until that ends. */
    public static void main(String[] args) throws IOException {
        final BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        System.out.println(Responder.READY);
        for (String hasKeys = requests.readLine(); hasKeys != null; hasKeys = requests.readLine()) {
            try (SlowGroup group = new SlowGroup(Boolean.parseBoolean(hasKeys), Long.BYTES)) {
                System.out.println(String.join(" ", group.addresses()) + " " + group.clientKey().text());
                while (COUNT.equals(requests.readLine())) {
                    final SlowGroup.Counts now = group.counts();
                    System.out.println(now.entries() + " " + now.commands() + " " + now.queries() + " " + now.term());
                }
            } catch (RaftException e) {
                System.err.println("rig: " + e.getMessage());
                System.exit(ExitStatus.FAILED);
            }
            System.out.println(STOP);
        }
    }

    @Override
    public Entrance entrance(Way way, int clientCount) {
        return callers.entrance(way, clientCount);
    }

    @Override
    public SlowGroup.Counts counts() {
        final long[] counts = ask(COUNT).stream().mapToLong(Long::parseLong).toArray();
        return new SlowGroup.Counts(counts[0], counts[1], counts[2], counts[3]);
    }

    private List<String> ask(String request) {
        try {
            return List.of(process.ask(request).split(" ", -1));
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        callers.close();
        ask(STOP);
    }
}
