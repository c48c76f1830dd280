package io.balsa.aeron.internal.flow;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.Predicate;

import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.UnicastFlowControl;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.balsa.aeron.internal.TransportThreads;
import io.balsa.aeron.internal.buffer.LogAllocator;
import org.agrona.collections.Hashing;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Holds the {@link SendFlow}s and {@link ReceiveFlow}s of one media driver, and runs their timers. A flow is the state
 * for pacing and loss repair of a publication to another host, or of an image: Aeron's receiving end of one sender's
 * stream.
 */
public final class Flows {
    public final LogAllocator allocator;
    public final TransportThreads threads;
    private final Predicate<InetAddress> isOnThisHost;
    /** The total of mapped bytes within which term buffers may grow. */
    private long growthLimit;
    private final Int2ObjectHashMap<SendFlow> sending = new Int2ObjectHashMap<>();
    private final Long2ObjectHashMap<ReceiveFlow> receiving = new Long2ObjectHashMap<>();
    /**
     * The flow that awaits {@link #add}, or null. The driver creates or refuses its publication within the same call.
     */
    private SendFlow initialized;
    private int publications;
    private AtomicCounter mappedBytes;
    private volatile int maxWantedTermLength = TermLengths.MAX_LENGTH;

    public Flows(Predicate<InetAddress> isOnThisHost, long growthLimit, LogAllocator allocator,
                 TransportThreads threads) {
        this.threads = threads;
        this.allocator = allocator;
        this.isOnThisHost = isOnThisHost;
        this.growthLimit = growthLimit;
    }

    /**
     * Makes {@code driver}, which is yet to be launched, use {@code allocator}, a {@code SendFlow} for each publication
     * to another host, and a {@code ReceiveFlow} for every image.
     */
    public void installIn(MediaDriver.Context driver) {
        allocator.installIn(driver);
        driver.unicastFlowControlSupplier(
            (channel, streamId, registrationId) -> isOnThisHost.test(channel.remoteData().getAddress())
                ? new UnicastFlowControl() : new SendFlow(this));
        driver.congestControlSupplier(
            (registrationId, channel, streamId, sessionId, term, mtu, control, source, clock, context, counters) -> {
                final ReceiveFlow flow = new ReceiveFlow(this, sessionId, streamId, control,
                    isOnThisHost.test(control.getAddress()), allocator.image(registrationId, term), term,
                    Configuration.receiverWindowLength(term, context.initialWindowLength()),
                    context.receiverCachedNanoClock().nanoTime());
                receiving.put(Hashing.compoundKey(sessionId, streamId), flow);
                return flow;
            });
    }

    /**
     * Fetches the driver's counter of mapped bytes, which {@code maxTermLength}, {@code mappedBytes} and
     * {@code growAtMostBy} need.
     */
    public void onLaunched(MediaDriver.Context driver) {
        mappedBytes = driver.systemCounters().get(SystemCounterDescriptor.BYTES_CURRENTLY_MAPPED);
    }

    /**
     * Returns the largest term buffer length whose three buffers take at most half of what is left of
     * {@code growthLimit}. It returns the minimum length even if nothing is left.
     */
    public int maxTermLength() {
        return TermLengths.fitting(growthLimit - mappedBytes.get());
    }

    /** Returns the bytes that the driver has mapped now, by its own counter. */
    public long mappedBytes() {
        return mappedBytes.get();
    }

    /** Limits the growth of term buffers to {@code bytes} beyond what is mapped now. It never raises the limit. */
    public void growAtMostBy(long bytes) {
        growthLimit = mappedBytes.get() + Math.min(growthLimit - mappedBytes.get(), bytes);
    }

    /**
     * Sets the maximum term buffer length to which publications grow to {@code term} bytes, even if that raises it. Any
     * thread may call this.
     */
    public void wantAtMost(int term) {
        maxWantedTermLength = term;
    }

    /** Returns the maximum term buffer length to which publications grow; see {@link #wantAtMost}. */
    public int maxWantedTermLength() {
        return maxWantedTermLength;
    }

    /** Returns whether some publication goes to another host. */
    public boolean sendsToOtherHost() {
        return !sending.isEmpty();
    }

    /** Returns the flow of a publication, or null if that stays on this host. */
    public SendFlow sending(int sessionId) {
        return sending.get(sessionId);
    }

    /** Returns the flow of an image, or null if there is no such image. */
    public ReceiveFlow receiving(int sessionId, int streamId) {
        return receiving.get(Hashing.compoundKey(sessionId, streamId));
    }

    public boolean isOnThisHost(InetSocketAddress address) {
        return isOnThisHost.test(address.getAddress());
    }

    /** Returns the number of images, including those of senders on this host. */
    public int images() {
        return receiving.size();
    }

    /** Returns the number of publications, including those that stay on this host. */
    public int publications() {
        return publications;
    }

    /** Keeps {@code flow} until the next {@code add} attaches it to its publication. */
    void onInitialized(SendFlow flow) {
        initialized = flow;
    }

    /** Counts a new publication and, if it goes to another host, attaches its {@link SendFlow} to {@code path}. */
    public void add(NetworkPublication publication, NetworkPath path) {
        publications++;
        if (initialized != null && initialized.sessionId() == publication.sessionId()) {
            initialized.attach(publication, path);
            sending.put(publication.sessionId(), initialized);
        }
        initialized = null;
    }

    /** Stops counting {@code publication}, and frees its share of the congestion window if it has a flow. */
    public void remove(NetworkPublication publication) {
        publications--;
        final SendFlow flow = sending.remove(publication.sessionId());
        if (flow != null) {
            flow.detach();
        }
    }

    /** Removes a closed image's flow, unless its sender has connected anew. */
    void remove(long key, ReceiveFlow flow) {
        receiving.remove(key, flow);
    }

    /** Returns whether a sender's timer is due, so that {@link #repair} may send datagrams again. */
    public boolean isRepairDue(long nowNs) {
        return sendsToOtherHost() && restOfSendersNs(nowNs) <= 0;
    }

    /** Retransmits the lost datagrams of all flows, and returns the work count. */
    public int repair(long nowNs) {
        int work = 0;
        if (sendsToOtherHost()) {
            for (final SendFlow flow : sending.values()) {
                work += flow.repair(nowNs);
            }
        }
        return work;
    }

    /**
     * Returns the time until the first timer of any flow is due, or {@code Long.MAX_VALUE} if none runs. The result is
     * negative if a timer is overdue.
     */
    public long restNs(long nowNs) {
        long restNs = restOfSendersNs(nowNs);
        for (final ReceiveFlow flow : receiving.values()) {
            restNs = Math.min(restNs, flow.restNs(nowNs));
        }
        return restNs;
    }

    private long restOfSendersNs(long nowNs) {
        long restNs = Long.MAX_VALUE;
        for (final SendFlow flow : sending.values()) {
            restNs = Math.min(restNs, flow.restNs(nowNs));
        }
        return restNs;
    }
}
