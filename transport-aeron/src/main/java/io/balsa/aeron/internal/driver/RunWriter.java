package io.balsa.aeron.internal.driver;

import java.io.IOException;
import java.net.PortUnreachableException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import org.agrona.concurrent.NanoClock;

/**
 * Gathers the datagrams of one socket into runs, and sends each run by one system call, with Linux's socket option
 * {@code UDP_SEGMENT}. A datagram of {@code fullLength} begins a run, and a shorter one ends it. A short datagram
 * outside a run is sent at once, without a copy. The <i>offload</i> is this use of the option, by which the kernel cuts
 * a run into its datagrams.
 *
 * <ul>
 * <li>The bytes of {@code run} from {@code start} to {@code end} are accepted and unsent. They are datagrams of
 * {@code fullLength}, except that the last may be shorter.
 * <li>Datagrams leave in the order of their acceptance. A run that finds the socket full stays here.
 * <li>While {@code isSegmenting}, the socket's segment length is {@code fullLength}.
 * </ul>
 *
 * <p>The kernel can refuse any write while the option is set, even a short one: {@code EIO} for a device or a tunnel,
 * {@code EINVAL} or {@code EMSGSIZE} for the route's MTU. Java gives only a translated text for these. So a failure
 * counts as a refusal if it repeats with the option, and the next write passes without it. Losses without an error
 * are left to an {@link OffloadTrial}.
 */
final class RunWriter {
    static final int MAX_DATAGRAMS = 64;
    /** The longest payload of UDP over IPv4. */
    static final int MAX_BYTES = 65_507;
    /**
     * How long datagrams are sent singly after a refusal. Routes change, and a transient error can resemble a refusal.
     */
    static final long PAUSE_NS = TimeUnit.MINUTES.toNanos(1);

    private final SegmentingSocket socket;
    private final NanoClock clock;
    private final OffloadTrial trial;
    private final Consumer<IOException> onRefusal;
    private final Consumer<IOException> onError;
    /** The length of a run's datagrams. It grows when {@link #send} is given a longer one. */
    private int fullLength;
    /** The gathered datagrams. It is null until the first run, which most sockets of a follower never have. */
    private ByteBuffer run;
    private int start;
    private int end;
    private boolean isSegmenting;
    /** The time of {@code clock} at which the pause after the last refusal ends. */
    private long resumesNs;
    /** The failure for which the option was cleared, until a write without the option passes or fails; or null. */
    private IOException suspectedRefusal;

    /**
     * Creates the writer of one socket.
     *
     * @param fullLength the length of the longest datagram, with its seal
     * @param onRefusal takes the kernel's refusal each time the offload is suspended
     * @param onError takes the other failures
     */
    RunWriter(SegmentingSocket socket, int fullLength, NanoClock clock, OffloadTrial trial,
              Consumer<IOException> onRefusal, Consumer<IOException> onError) {
        this.socket = socket;
        this.fullLength = fullLength;
        this.clock = clock;
        this.trial = trial;
        this.onRefusal = onRefusal;
        this.onError = onError;
        resumesNs = clock.nanoTime();
    }

    /**
     * Sends a datagram, or copies it into the current run, which it flushes once complete. Returns its length, or 0 if
     * the caller must retry: the socket is full, or the write of a datagram outside a run has failed.
     */
    int send(ByteBuffer datagram) {
        final int length = datagram.remaining();
        if (!isEmpty() && (isComplete() || length > fullLength) && !flush()) {
            return 0;
        }
        if (length > fullLength) { // the kernel would cut this datagram in two
            clearOption();
            fullLength = length;
        }
        if (isEmpty() && (length < fullLength || isOffloadSuspended())) {
            return writeOne(datagram) == Result.SENT ? length : 0;
        }
        if (run == null) {
            run = ByteBuffer.allocateDirect(MAX_BYTES);
        }
        run.clear().position(end).put(datagram);
        end += length;
        if (isComplete()) {
            flush();
        }
        return length;
    }

    /**
     * Sends what is gathered, and returns false if the socket is too full for that. The datagrams go singly if the
     * offload is suspended or the write of the whole run fails. A datagram that fails even by itself, as behind a
     * firewall, is lost as on a network.
     */
    boolean flush() {
        if (end - start > fullLength && !isOffloadSuspended()) {
            final Result result = writeRun();
            if (result == Result.FULL) {
                return false;
            }
            if (result == Result.SENT) {
                trial.onRun((end - start) / fullLength, clock.nanoTime());
                start = end;
            }
        }
        while (start < end) {
            final int next = Math.min(start + fullLength, end);
            if (writeOne(run.limit(next).position(start)) == Result.FULL) {
                return false;
            }
            start = next;
        }
        start = 0;
        end = 0;
        return true;
    }

    /** Tells the trial of a datagram with data, whose {@code length} is without the seal. */
    void onData(int length, boolean isRepeat) {
        if (length > fullLength / 2) {
            trial.onLongDatagram(isRepeat);
        }
    }

    /** Tells the trial that the peer hears this socket. */
    void onAnswer() {
        trial.onAnswer(clock.nanoTime());
    }

    /** Advances the trial, and clears the option while it forbids runs, since the option alone can lose datagrams. */
    void followTrial() {
        trial.advance(clock.nanoTime());
        if (!trial.allowsRuns()) {
            clearOption();
        }
    }

    boolean isEmpty() {
        return end == 0;
    }

    /** Returns whether the run can take no more: it ends with a short datagram, or has reached a size limit. */
    private boolean isComplete() {
        return end % fullLength != 0 || end == MAX_DATAGRAMS * fullLength || end + fullLength > MAX_BYTES;
    }

    /** Returns whether datagrams must be sent singly, because of the trial or a suspected or recent refusal. */
    private boolean isOffloadSuspended() {
        return !trial.allowsRuns() || suspectedRefusal != null || clock.nanoTime() - resumesNs < 0;
    }

    /**
     * Writes the whole run in one call, after setting {@code UDP_SEGMENT} if needed. If the option cannot be set, it
     * suspends the offload and returns {@code FAILED}.
     */
    private Result writeRun() {
        if (!isSegmenting) {
            try {
                socket.setSegmentLength(fullLength);
                isSegmenting = true;
            } catch (IOException e) {
                suspendOffload(e);
                return Result.FAILED;
            }
        }
        return write(run.limit(end).position(start));
    }

    /** Writes one datagram, and retries once without {@code UDP_SEGMENT} if that option may have failed the write. */
    private Result writeOne(ByteBuffer datagram) {
        final Result result = write(datagram);
        return result == Result.FAILED && suspectedRefusal != null ? write(datagram) : result;
    }

    /**
     * Writes, and passes a failure to {@code onFailure}. A success confirms a {@code suspectedRefusal}, and so suspends
     * the offload.
     */
    private Result write(ByteBuffer bytes) {
        try {
            if (writePastIcmpError(bytes) == 0) {
                return Result.FULL;
            }
        } catch (IOException e) {
            onFailure(e);
            return Result.FAILED;
        }
        if (suspectedRefusal != null) {
            suspendOffload(suspectedRefusal);
        }
        return Result.SENT;
    }

    /**
     * Writes, and repeats a write that fails with the option set. An ICMP error for an earlier datagram, as from a
     * peer's firewall, fails just one write, whereas a refusal fails each.
     */
    private int writePastIcmpError(ByteBuffer bytes) throws IOException {
        try {
            return socket.write(bytes);
        } catch (IOException e) {
            if (!isSegmenting || e instanceof PortUnreachableException) {
                throw e;
            }
            final int written = socket.write(bytes);
            onError.accept(e);
            return written;
        }
    }

    /**
     * While the option is set, takes any failure but an unreachable port as a suspected refusal, and clears the
     * option. The rest go to {@code onError}.
     */
    private void onFailure(IOException failure) {
        suspectedRefusal = null;
        if (isSegmenting && !(failure instanceof PortUnreachableException)) {
            suspectedRefusal = failure;
            clearOption();
        } else {
            onError.accept(failure);
        }
    }

    /** Suspends the offload for {@link #PAUSE_NS}, clears {@code suspectedRefusal}, and calls {@code onRefusal}. */
    private void suspendOffload(IOException refusal) {
        suspectedRefusal = null;
        resumesNs = clock.nanoTime() + PAUSE_NS;
        onRefusal.accept(refusal);
    }

    /** Turns {@code UDP_SEGMENT} off if it is set. A failure to do so goes to {@code onError}. */
    private void clearOption() {
        if (isSegmenting) {
            isSegmenting = false;
            try {
                socket.setSegmentLength(0);
            } catch (IOException e) {
                onError.accept(e);
            }
        }
    }

    private enum Result {
        SENT, FULL, FAILED
    }
}
