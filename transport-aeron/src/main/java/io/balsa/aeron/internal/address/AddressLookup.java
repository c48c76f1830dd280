package io.balsa.aeron.internal.address;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.internal.Endpoints;
import io.balsa.raft.shared.ThreadGuard;

/**
 * Finds the address of one endpoint given by name, and finds it again where the name leads to another one. A name
 * server may take seconds, so the loop only ever starts a look-up on a thread of its own and collects the answer later.
 * Look-ups that bring nothing new come less and less often, at last every five seconds. The JVM's own cache
 * spares the name server.
 */
public final class AddressLookup {
    private static final long FIRST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long MAX_PAUSE_NS = TimeUnit.SECONDS.toNanos(5);

    private final Endpoint endpoint;
    private final NameService names;
    private final AtomicReference<Answer> answer = new AtomicReference<>();
    private Optional<InetSocketAddress> known;
    private boolean wanted;
    private boolean underWay;
    private long pauseNs = FIRST_PAUSE_NS;
    private long nextAtNs;

    /** @param known the address, where somebody has asked for it just now */
    public AddressLookup(Endpoint endpoint, NameService names, Optional<InetSocketAddress> known, long nowNs) {
        this.endpoint = endpoint;
        this.names = names;
        this.known = known;
        wanted = known.isEmpty();
        nextAtNs = nowNs;
    }

    /** Asks at once and waits for the answer; never on the loop. */
    public static Optional<InetSocketAddress> ask(Endpoint endpoint, NameService names) {
        try {
            return Optional.of(new InetSocketAddress(names.addressOf(endpoint.host()), endpoint.port()));
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    /** Looks the name up once more, when its turn comes: nothing is heard from the address that is known. */
    public void again(long nowNs) {
        if (!wanted && !Endpoints.isNumeric(endpoint)) {
            wanted = true;
            if (nowNs - nextAtNs >= MAX_PAUSE_NS) { // all was well for long
                pauseNs = FIRST_PAUSE_NS;
            }
        }
    }

    /** As {@link #again}, and soon: the address was good until now. */
    public void againSoon(long nowNs) {
        again(nowNs);
        pauseNs = FIRST_PAUSE_NS;
        if (nextAtNs - nowNs > FIRST_PAUSE_NS) {
            nextAtNs = nowNs + FIRST_PAUSE_NS;
        }
    }

    /** Whether an answer is still to come. */
    boolean isUnderWay() {
        return underWay;
    }

    /** Returns the address once it is known, and each other one to which the name leads later. */
    public Optional<InetSocketAddress> poll(long nowNs) {
        if (!wanted) {
            return Optional.empty();
        }
        if (underWay) {
            return Optional.ofNullable(answer.getAndSet(null)).flatMap(given -> take(given, nowNs));
        }
        if (Endpoints.isNumeric(endpoint)) {
            return take(new Answer(ask(endpoint, names)), nowNs);
        }
        if (nowNs - nextAtNs >= 0) {
            underWay = true;
            Thread.ofPlatform().daemon().name("balsa-lookup-" + endpoint.host())
                .start(ThreadGuard.ending(() -> answer.set(new Answer(ask(endpoint, names))), this::answerNone));
        }
        return Optional.empty();
    }

    private Optional<InetSocketAddress> take(Answer given, long nowNs) {
        underWay = false;
        nextAtNs = nowNs + pauseNs;
        pauseNs = Math.min(2 * pauseNs, MAX_PAUSE_NS);
        wanted = given.address().isEmpty();
        if (wanted || given.address().equals(known)) {
            return Optional.empty();
        }
        known = given.address();
        return known;
    }

    /** A look-up that brought no answer at all would never be followed by another, and the peer be lost for good. */
    private void answerNone(Throwable unused) {
        answer.set(new Answer(Optional.empty()));
    }

    /** Where names are looked up; numeric addresses are answered at once. */
    @FunctionalInterface
    public interface NameService {
        InetAddress addressOf(String host) throws UnknownHostException;
    }

    /** Empty: there is none. Told apart from no answer yet. */
    private record Answer(Optional<InetSocketAddress> address) {
    }
}
