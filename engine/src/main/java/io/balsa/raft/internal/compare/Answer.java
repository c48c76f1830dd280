package io.balsa.raft.internal.compare;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

import io.balsa.raft.shared.StateContents;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.wire.DigestAnswerDecoder;
import io.balsa.raft.wire.DigestAnswerEncoder;
import io.balsa.raft.wire.DigestOutcome;
import org.jspecify.annotations.Nullable;

/**
 * Holds what a member says in a DigestAnswer. Only the outcome {@code DIGESTED} has the other components.
 *
 * @see StateContents.Digest
 */
record Answer(DigestOutcome outcome, int rules, SortedMap<String, Long> components, long values,
              Fingerprint fingerprint) {
    static final Answer NO_DIGEST = of(DigestOutcome.NO_DIGEST);
    static final Answer HAS_LEFT = of(DigestOutcome.HAS_LEFT);
    static final Answer WANTS_ROUND = of(DigestOutcome.WANTS_ROUND);

    /** With names of {@code MAX_NAME_CHARS}, this many fit the 4 KiB that every transport allows a frame. */
    private static final int MAX_COMPONENTS = 24;
    private static final int MAX_NAME_CHARS = 40;
    private static final String FURTHER = "a further component";
    private static final int HASH_RULES = 0x4A5B_0000;

    private static Answer of(DigestOutcome outcome) {
        return new Answer(outcome, 0, new TreeMap<>(), 0, Fingerprint.NONE);
    }

    /** Returns the answer of a member that gives its hash. Without one it has rules of its own, and no component. */
    static Answer ofHash(long hash, int hashVersion) {
        if (hash == StateMachine.NO_HASH) {
            return of(DigestOutcome.DIGESTED);
        }
        return new Answer(DigestOutcome.DIGESTED, HASH_RULES ^ hashVersion, new TreeMap<>(Map.of("", hash)), 1,
            Fingerprint.ofHash(hash, hashVersion));
    }

    /** Adds up the components that do not fit a frame, which leaves the {@link #sum} as it is. */
    static Answer of(StateContents.Digest digest, Fingerprint fingerprint) {
        final SortedMap<String, Long> components = new TreeMap<>();
        for (final Map.Entry<String, Long> component : digest.components().entrySet()) {
            final String name = component.getKey();
            components.merge(components.size() >= MAX_COMPONENTS - 1 ? FURTHER
                : name.substring(0, Math.min(name.length(), MAX_NAME_CHARS)), component.getValue(), Long::sum);
        }
        return new Answer(DigestOutcome.DIGESTED, fingerprint.rules(), components, digest.values(), fingerprint);
    }

    boolean hasDigest() {
        return outcome == DigestOutcome.DIGESTED;
    }

    /** Returns the digest of the whole state. */
    long sum() {
        long sum = 0;
        for (final long digest : components.values()) {
            sum += digest;
        }
        return sum;
    }

    void writeTo(DigestAnswerEncoder message) {
        message.stateValues(values).rules(rules).outcome(outcome);
        final DigestAnswerEncoder.ComponentsEncoder group = message.componentsCount(components.size());
        for (final Map.Entry<String, Long> component : components.entrySet()) {
            group.next().digest(component.getValue()).name(component.getKey());
        }
        final byte[] digests = fingerprint.encode();
        message.putFingerprint(digests, 0, digests.length);
    }

    /** Reads a message that ends at the offset {@code end}, or returns null if it is malformed. */
    static @Nullable Answer read(DigestAnswerDecoder message, int end) {
        if (message.limit() + DigestAnswerDecoder.ComponentsDecoder.HEADER_SIZE > end || message.stateValues() < 0
            || (message.outcomeRaw() > DigestOutcome.HAS_LEFT.value()
                && message.outcomeRaw() != DigestOutcome.WANTS_ROUND.value())) {
            return null;
        }
        final DigestAnswerDecoder.ComponentsDecoder group = message.components();
        if (group.actingBlockLength() < DigestAnswerDecoder.ComponentsDecoder.sbeBlockLength()
            || group.count() > MAX_COMPONENTS) {
            return null;
        }
        final SortedMap<String, Long> components = new TreeMap<>();
        while (group.hasNext()) {
            group.next();
            final int nameAt = message.limit() + DigestAnswerDecoder.ComponentsDecoder.nameHeaderLength();
            if (nameAt > end || group.nameLength() > end - nameAt) {
                return null;
            }
            final long digest = group.digest();
            final String name = group.name();
            if (name.length() > MAX_NAME_CHARS) {
                return null;
            }
            components.merge(name, digest, Long::sum);
        }
        final Fingerprint fingerprint = LastField.read(message.buffer(), message.limit(), end, Fingerprint::decode);
        return fingerprint == null ? null
            : new Answer(message.outcome(), message.rules(), components, message.stateValues(), fingerprint);
    }
}
