package io.balsa.aeron.internal.driver;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Bounds what a link sends to the source of unsealed datagrams, which may be forged. An address gets three times the
 * bytes that came from it, until it has sent back a token that only it was given.
 */
final class AddressProofs {
    static final int FACTOR = 3;
    /** Beyond these, the address that was used longest ago is forgotten, and begins anew. */
    static final int MAX_ADDRESSES = 8192;
    /** An address that is silent for longer may have passed to another host. */
    static final long IDLE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final RandomGenerator random;
    private final SequencedMap<InetSocketAddress, Source> sources = new LinkedHashMap<>(16, 0.75f, true);

    private static final class Source {
        final long token;
        long credit;
        long heardNs;
        long challengeNs;
        boolean isProved;

        Source(long token, long nowNs) {
            this.token = token;
            challengeNs = nowNs;
        }
    }

    /** Takes the source of tokens, which must be unpredictable. */
    AddressProofs(RandomGenerator random) {
        this.random = random;
    }

    void onReceived(InetSocketAddress from, int length, long nowNs) {
        Source source = sources.get(from);
        if (source == null || nowNs - source.heardNs > IDLE_NS) {
            source = new Source(random.nextLong(), nowNs);
            sources.put(from, source);
            if (sources.size() > MAX_ADDRESSES) {
                sources.pollFirstEntry();
            }
        }
        source.heardNs = nowNs;
        source.credit += (long) FACTOR * length;
    }

    /** Returns the token of an unproved address, if it is time to send that again. */
    OptionalLong dueChallenge(InetSocketAddress to, long nowNs) {
        final Source source = sources.get(to);
        if (source == null || source.isProved || nowNs - source.challengeNs < 0) {
            return OptionalLong.empty();
        }
        source.challengeNs = nowNs + RETRY_NS;
        return OptionalLong.of(source.token);
    }

    void onToken(InetSocketAddress from, long token) {
        final Source source = sources.get(from);
        if (source != null && source.token == token) {
            source.isProved = true;
        }
    }

    /** Returns whether so many bytes may go to an address, and counts them if so. */
    boolean spend(InetSocketAddress to, int length) {
        final Source source = sources.get(to);
        if (source == null || (!source.isProved && source.credit < length)) {
            return false;
        }
        source.credit -= length;
        return true;
    }
}
