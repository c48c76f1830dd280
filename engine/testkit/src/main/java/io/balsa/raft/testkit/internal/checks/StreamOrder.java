package io.balsa.raft.testkit.internal.checks;

import java.util.HashMap;
import java.util.Map;

import io.balsa.raft.testkit.checks.Violation;

/**
 * Checks that the commands applied from each stream are a prefix of those that it has taken, each once. Commands are
 * told apart by their digests, which must differ among all streams.
 */
public final class StreamOrder {
    private final Map<Long, Place> places = new HashMap<>();
    private int streams;

    private record Place(Stream stream, long number) {
    }

    /** Counts the accepted and the applied commands of one stream. */
    public final class Stream {
        private final int id = ++streams;
        private long taken;
        private long applied;

        private Stream() {
        }

        /** Records that the stream has accepted a command. Its digest must be new; see {@link #knows}. */
        public void onTaken(long content) {
            places.put(content, new Place(this, ++taken));
        }

        /** Returns how many of its commands are applied. */
        public long applied() {
            return applied;
        }

        /** Returns whether all its commands are applied. */
        public boolean isComplete() {
            return applied == taken;
        }

        @Override
        public String toString() {
            return "stream " + id + " (" + applied + " of " + taken + " applied)";
        }
    }

    /** Starts tracking another stream. */
    public Stream open() {
        return new Stream();
    }

    /** Returns whether some stream has taken a command with this digest. */
    public boolean knows(long content) {
        return places.containsKey(content);
    }

    /** Checks that a newly applied command is the next of its stream. Commands of untracked streams are ignored. */
    public void onFirstApplied(long index, long content) {
        final Place place = places.get(content);
        if (place != null) {
            if (place.number != place.stream.applied + 1) {
                throw new Violation("Order: command " + place.number + " of " + place.stream + " is applied at index "
                    + index);
            }
            place.stream.applied++;
        }
    }

    /** Checks that an acknowledged command was applied in its stream's order. */
    public void onAcknowledged(long content) {
        final Place place = places.get(content);
        if (place == null || place.number > place.stream.applied) {
            throw new Violation("Order: a stream acknowledges " + place + ", which was not applied in order");
        }
    }
}
