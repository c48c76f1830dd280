package io.balsa.benchmarks.hosts;

import java.io.IOException;

import io.balsa.harness.Jvm;

/** Drives one TCP connection from host 0 to host 1, to show what the link can carry. */
public final class TcpStream implements AutoCloseable {
    /** The host that sends. */
    public static final int SENDER = 0;
    /** The host that receives. */
    public static final int RECEIVER = 1;

    private final Responder receiver;
    private final Responder sender;

    /** Starts a process at each end. */
    public TcpStream(Hosts hosts) throws IOException {
        receiver = start(hosts, RECEIVER);
        try {
            sender = start(hosts, SENDER);
        } catch (IOException e) {
            receiver.close();
            throw e;
        }
    }

    private static Responder start(Hosts hosts, int id) throws IOException {
        return new Responder("the TCP stream on host " + id,
            hosts.on(id, Jvm.withoutFlags(TcpEnd.class, "-Xmx32m", "-XX:-UsePerfData").with(id).words()));
    }

    /** Opens a new connection in place of the present one. */
    public void connect() throws IOException {
        sender.ask(TcpEnd.CONNECT);
    }

    /**
     * Describes what was sent.
     *
     * @param bytes the payload
     * @param ns    from the first byte until the receiver's answer to the last one
     */
    public record Sent(long bytes, long ns) {
    }

    /** Sends until either limit is reached, and waits for the receiver's answer. One byte measures the round trip. */
    public Sent send(long mostBytes, long mostNs) throws IOException {
        final String[] answer = sender.ask(mostBytes + " " + mostNs).split(" ", -1);
        return new Sent(Long.parseLong(answer[0]), Long.parseLong(answer[1]));
    }

    /** Returns the CPU time of both ends so far. */
    public long cpuNs() {
        return sender.cpuNs() + receiver.cpuNs();
    }

    @Override
    public void close() {
        sender.close();
        receiver.close();
    }
}
