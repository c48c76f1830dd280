package io.balsa.raft.testkit.checks;

import java.util.HashMap;
import java.util.Map;

/**
 * Checks that the commands applied from each stream are a prefix of those that it has taken, each once. Commands are
 * told apart by their digests, which must differ among all streams.
 */
public final class StreamOrder {
    private final Map<Long, Place> places = new HashMap<>();
    private int streams;

    private record Place(Stream stream, long number) {
    }

    /** What one stream has taken. */
    public final class Stream {
        private final int id = ++streams;
        private long taken;
        private long applied;

        private Stream() {
        }

        /** The stream has taken the command with this digest, which {@link #knows} denied. */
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

    /** Begins to follow another stream. */
    public Stream open() {
        return new Stream();
    }

    /** Returns whether some stream has taken a command with this digest. */
    public boolean knows(long content) {
        return places.containsKey(content);
    }

    /** An ordered command is applied for the first time in the group. Those of unknown streams are passed over. */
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

    /** A caller is told that this command is applied. */
    public void onAcknowledged(long content) {
        final Place place = places.get(content);
        if (place == null || place.number > place.stream.applied) {
            throw new Violation("Order: a stream acknowledges " + place + ", which was not applied in order");
        }
    }
}
