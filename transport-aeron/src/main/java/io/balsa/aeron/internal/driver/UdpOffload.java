package io.balsa.aeron.internal.driver;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

import org.agrona.concurrent.NanoClock;

/**
 * Holds the {@link RunWriter}s of one driver, which send several datagrams by one system call, and flushes them after
 * each {@linkplain EmbeddedAeron batch of driver turns}. A run is the datagrams of one such call. Only the thread
 * that holds the driver uses it: the loop, or a sender that has borrowed the driver.
 */
public final class UdpOffload {
    /** The interval between retries on a full socket, which does not wake the loop when it has room again. */
    private static final long FULL_SOCKET_REST_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MAX_TRIALS = 1024;

    private final List<RunWriter> writers = new ArrayList<>();
    /** Holds what is known of each address, in the order in which their last sockets were opened. */
    private final SequencedMap<InetSocketAddress, OffloadTrial> trials = new LinkedHashMap<>();
    private UnaryOperator<SegmentingSocket> faults = UnaryOperator.identity();
    private Consumer<String> operator = line -> {};
    private int fullLength;
    private boolean isEnabled;
    private boolean hasWarned;

    /** Returns the JVM flag that the offload needs, if that is all it lacks. */
    public static Optional<String> missingFlag() {
        return LinuxSocket.isSupported() && !LinuxSocket.hasAccess() ? Optional.of(LinuxSocket.flag())
            : Optional.empty();
    }

    /**
     * Lets later sockets send and read runs, where the system and the JVM's flags allow it. Tests wrap each sending
     * socket with {@code faults}. The first failure of the offload is reported to {@code operator}.
     *
     * @param fullLength the length of the longest datagram to another host, with its seal
     */
    public void enable(int fullLength, UnaryOperator<SegmentingSocket> faults, Consumer<String> operator) {
        this.fullLength = fullLength;
        this.faults = faults;
        this.operator = operator;
        isEnabled = LinuxSocket.isSupported() && LinuxSocket.hasAccess();
    }

    boolean isEnabled() {
        return isEnabled;
    }

    /** Creates and registers a writer for {@code channel}, which is connected to {@code to}. */
    RunWriter add(DatagramChannel channel, InetSocketAddress to, NanoClock clock, Consumer<IOException> onError) {
        final OffloadTrial trial = trials.getOrDefault(to, new OffloadTrial(symptom -> onBlame(to, symptom)));
        trials.putLast(to, trial);
        if (trials.size() > MAX_TRIALS) {
            trials.pollFirstEntry();
        }
        trial.onNewSocket(clock.nanoTime());
        final RunWriter writer = new RunWriter(faults.apply(new LinuxSocket(channel)), fullLength, clock, trial,
            refusal -> onRefusal(to, refusal), onError);
        writers.add(writer);
        return writer;
    }

    /** Unregisters {@code writer}, which may be null, without flushing it. */
    void remove(RunWriter writer) {
        writers.remove(writer);
    }

    /** Sends the datagrams that the writers hold. Datagrams that meet a full socket wait for a later call. */
    void flush() {
        for (int i = 0; i < writers.size(); i++) {
            writers.get(i).flush();
        }
    }

    /** Advances the trials. The replies must have been read, or a pause of this thread would look like silence. */
    void followTrials() {
        for (int i = 0; i < writers.size(); i++) {
            writers.get(i).followTrial();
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

    private void onRefusal(InetSocketAddress to, IOException refusal) {
        warnOnce("this machine refuses UDP offload to " + to.getHostString() + ", port " + to.getPort() + " ("
            + refusal.getMessage() + ")", "that the route carries AeronConfig.mtu");
    }

    private void onBlame(InetSocketAddress to, OffloadTrial.Symptom symptom) {
        final String trouble = switch (symptom) {
            case SILENCE -> "falls silent with UDP offload, and answers without it";
            case LOSS -> "misses datagrams with UDP offload, and gets them without it";
        };
        warnOnce("the peer at " + to.getHostString() + ", port " + to.getPort() + ", " + trouble,
            "the network cards, tunnels and policers on the path");
    }

    /** Tells the operator that the offload has failed, only once for the whole driver. */
    private void warnOnce(String event, String check) {
        if (!hasWarned) {
            hasWarned = true;
            operator.accept(event + "; datagrams go singly, which takes more processor time. Check " + check
                + ", or set AeronConfig.Builder.udpOffload(false)");
        }
    }
}
