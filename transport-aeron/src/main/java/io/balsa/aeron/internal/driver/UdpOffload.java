package io.balsa.aeron.internal.driver;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

import io.aeron.driver.media.UdpChannelTransport;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

/**
 * Holds the {@link RunWriter}s of one driver, which send several datagrams by one system call, and flushes them after
 * each batch of driver turns. Only the loop thread uses it. A run is the datagrams of one such call, and a turn is one
 * duty cycle of the driver.
 */
public final class UdpOffload {
    /** The interval between retries on a full socket, which does not wake the loop when it has room again. */
    private static final long FULL_SOCKET_REST_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final List<RunWriter> writers = new ArrayList<>();
    private UnaryOperator<SegmentingSocket> faults = UnaryOperator.identity();
    private Consumer<String> operator = line -> {};
    private int fullLength;
    private boolean isEnabled;
    private boolean hasWarned;

    /** Returns the JVM flag that the offload needs, if that is all it lacks. */
    public static Optional<String> missingFlag() {
        return LinuxSocket.isLinux() && !LinuxSocket.hasAccess() ? Optional.of(LinuxSocket.flag()) : Optional.empty();
    }

    /**
     * Lets later sockets send runs, where the system and the JVM's flags allow it. Tests wrap each socket with
     * {@code faults}. The first refusal of the offload is reported to {@code operator}.
     *
     * @param fullLength the length of the longest datagram to another host, with its seal
     */
    public void enable(int fullLength, UnaryOperator<SegmentingSocket> faults, Consumer<String> operator) {
        this.fullLength = fullLength;
        this.faults = faults;
        this.operator = operator;
        isEnabled = LinuxSocket.isLinux() && LinuxSocket.hasAccess();
    }

    boolean isEnabled() {
        return isEnabled;
    }

    /** Creates and registers a writer for {@code channel}, which is connected to {@code to}. */
    RunWriter add(DatagramChannel channel, InetSocketAddress to, NanoClock clock, ErrorHandler errors) {
        final RunWriter writer = new RunWriter(faults.apply(new LinuxSocket(channel)), fullLength, clock,
            refusal -> warnOnce(to, refusal), error -> UdpChannelTransport.onSendError(error, to, errors));
        writers.add(writer);
        return writer;
    }

    /** Unregisters {@code writer}, which may be null, without flushing it. */
    void remove(RunWriter writer) {
        writers.remove(writer);
    }

    /** Sends the datagrams that the writers hold. Those that meet a full socket wait for a later call. */
    void flush() {
        for (int i = 0; i < writers.size(); i++) {
            writers.get(i).flush();
        }
    }

    /** Returns the time until the next {@link #flush} is due, or {@code Long.MAX_VALUE} if no datagram waits. */
    long restNs() {
        for (int i = 0; i < writers.size(); i++) {
            if (!writers.get(i).isEmpty()) {
                return FULL_SOCKET_REST_NS;
            }
        }
        return Long.MAX_VALUE;
    }

    /** Tells the operator that the system has refused the offload, only once for the whole driver. */
    private void warnOnce(InetSocketAddress to, IOException refusal) {
        if (!hasWarned) {
            hasWarned = true;
            operator.accept("this machine refuses UDP offload to " + to.getHostString() + ", port " + to.getPort()
                + " (" + refusal.getMessage() + "); datagrams go singly, which takes more processor time. Check that "
                + "the route carries AeronConfig.mtu, or set AeronConfig.Builder.udpOffload(false)");
        }
    }
}
