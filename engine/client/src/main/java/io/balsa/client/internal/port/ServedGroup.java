package io.balsa.client.internal.port;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.balsa.aeron.shared.ClientGrant;
import io.balsa.client.internal.message.KeepAlive;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.PortList;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.PortRequest;
import io.balsa.client.internal.message.ReplyEstimate;
import io.balsa.client.internal.message.Result;
import io.balsa.raft.Leadership;
import io.balsa.raft.shared.GroupFate;
import org.jspecify.annotations.Nullable;

/** Holds the operations that a port offers for one group. They are added before the port serves it. */
public final class ServedGroup {
    private final String name;
    private final long clusterId;
    private final Duration electionTimeout;
    private final Supplier<Leadership> leadership;
    private final boolean advertisesPort;
    private final LongSupplier clock;
    private final LongSupplier leaderSilenceNs;
    private final WatchedRequests watched;
    private final StallWatch stallWatch;
    private final HangWatch hangWatch = new HangWatch();
    private final RequestBytes bytes = new RequestBytes();
    private final RequestCounts counts = new RequestCounts();
    private final ReplyEstimate replyEstimate = new ReplyEstimate();
    private final Map<Integer, Offer> offers = new HashMap<>();
    private GroupFate fate = GroupFate.UNKNOWN;
    private @Nullable AdvertisedPorts ports;
    private Optional<Waits> waits = Optional.empty();

    /** Carries out one operation. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Begins the operation, on the port's thread, so it must not block. The same request may come again, also at
         * other members. What is thrown, or fails the future, refuses the request with its message.
         *
         * @return completes on any thread. The port cancels it once a {@linkplain PortRequest#isWatched watched} caller
         *         has left, and the handler passes that on to the member
         */
        CompletableFuture<Result> handle(PortRequest request);

        /** Begins the operation for the holder of a key. A handler that remembers requests keeps the keys apart. */
        default CompletableFuture<Result> handle(ClientGrant grant, PortRequest request) {
            return handle(request);
        }
    }

    /** Carries out one operation as a {@link Handler} does, and always needs the caller's key. */
    @FunctionalInterface
    interface KeyedHandler {
        CompletableFuture<Result> handle(ClientGrant grant, PortRequest request);
    }

    /** Holds requests that the port must end, since its member knows nothing of them. */
    interface Waits {
        /** Ends the requests that are due, on the port's thread. */
        void sweep();

        /** Sends all requests on to other members. Any thread. */
        void endAll();
    }

    record Offer(PortOperation operation, KeyedHandler handler) {
    }

    /**
     * Describes the group.
     *
     * @param advertisesPort  whether members advertise their client ports, so that answers can name the leader's
     * @param clock           monotonic, in nanoseconds, for any thread
     * @param leaderSilenceNs as {@code NodeAccess.leaderSilenceNs}
     */
    public ServedGroup(String name, long clusterId, Duration electionTimeout, Supplier<Leadership> leadership,
                       boolean advertisesPort, LongSupplier clock, LongSupplier leaderSilenceNs) {
        this.name = name;
        this.clusterId = clusterId;
        this.electionTimeout = electionTimeout;
        this.leadership = leadership;
        this.advertisesPort = advertisesPort;
        this.clock = clock;
        this.leaderSilenceNs = leaderSilenceNs;
        watched = new WatchedRequests(electionTimeout.toNanos(), clock);
        stallWatch = new StallWatch(() -> leadership.get().hasLeader());
    }

    /** Adds an operation whose number is new. */
    public ServedGroup on(PortOperation operation, Handler handler) {
        return onKeyed(operation, handler::handle);
    }

    ServedGroup onKeyed(PortOperation operation, KeyedHandler handler) {
        if (operation.number() == KeepAlive.OPERATION || operation.number() == PortOperation.CLOSE_WATCH
            || offers.putIfAbsent(operation.number(), new Offer(operation, handler)) != null) {
            throw new IllegalArgumentException("operation " + operation.number() + " has a handler already");
        }
        return this;
    }

    /** Has answers list the members' ports. Takes {@code MemberAccess.advertised}. */
    public void listPorts(Supplier<List<String>> advertised) {
        ports = new AdvertisedPorts(advertisesPort ? advertised : List::of);
    }

    /** Says what the member's host knows of the group, before the port serves it. */
    public void setFate(GroupFate fate) {
        this.fate = fate;
    }

    void setWaits(Waits held) {
        waits = Optional.of(held);
    }

    /** Ends the requests that are due, and those whose callers have left. */
    void sweep() {
        waits.ifPresent(Waits::sweep);
        watched.sweep();
    }

    /** Sends the waiting queries on, once the port has stopped serving this member. Any thread. */
    public void endWaits() {
        waits.ifPresent(Waits::endAll);
    }

    GroupFate fate() {
        return fate;
    }

    /**
     * Returns the refusal of a member that has no leader and does not speak for its name. A client that has pinned an
     * id is not misled by a rival, so it is served as usual.
     */
    Optional<Result> refusalIfDisplaced(PortRequest request) {
        if (leadership.get().hasLeader()) {
            return Optional.empty();
        }
        if (fate.isDeleted()) {
            return Optional.of(Result.ofDeleted(name));
        }
        return request.clusterId().isPresent() ? Optional.empty() : fate.rival().map(Result::elsewhere);
    }

    /** Returns the name by which clients ask for the group. */
    public String name() {
        return name;
    }

    /** Returns the id that clients pin. */
    public long clusterId() {
        return clusterId;
    }

    /** Returns how long a client waits for this member before it asks another as well. */
    public Duration electionTimeout() {
        return electionTimeout;
    }

    long nowNs() {
        return clock.getAsLong();
    }

    RequestCounts counts() {
        return counts;
    }

    RequestBytes bytes() {
        return bytes;
    }

    ReplyEstimate replyEstimate() {
        return replyEstimate;
    }

    StallWatch stallWatch() {
        return stallWatch;
    }

    HangWatch hangWatch() {
        return hangWatch;
    }

    Collection<Offer> offers() {
        return offers.values();
    }

    WatchedRequests watched() {
        return watched;
    }

    Result onKeepAlive(ClientGrant grant, PortRequest call) {
        hangWatch.poll(leadership.get().leads(), nowNs());
        return Result.done(0, KeepAlive.of(vouchNs(), watched.onKeepAlive(grant, call, hangWatch::holdsUp)).encode());
    }

    /** Returns how long clients may rely on the member: until an election timeout after its contact with a leader. */
    long vouchNs() {
        return leadership.get().hasLeader() ? Math.max(0, electionTimeout.toNanos() - leaderSilenceNs.getAsLong()) : 0;
    }

    @Nullable
    Offer offer(int operation) {
        return offers.get(operation);
    }

    PortAnswer answer(PortList lastList, Result result) {
        final Leadership now = leadership.get();
        final PortAnswer.Role role =
            now.leads() ? PortAnswer.Role.LEADS
                : now.hasLeader() ? PortAnswer.Role.FOLLOWS : PortAnswer.Role.LEADERLESS;
        return new PortAnswer(result, clusterId, (int) electionTimeout.toMillis(), role,
            advertisesPort && role == PortAnswer.Role.FOLLOWS ? now.address() : "",
            ports == null ? PortList.NONE : ports.newsFor(lastList, now.leads(), result));
    }
}
