package io.balsa.kv.command;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

import io.balsa.kv.data.KvReply;

/**
 * Builds the reply of an XREAD from the oldest entries that fit. The streams give one entry each in turn, and chance
 * picks the first, so no stream waits for ever behind busier ones. Only for reads that stay out of the log.
 */
final class FittingEntries {
    private static final long EMPTY_ARRAY_BYTES = KvReply.Many.array().keptBytes();

    private record Stream(KvReply key, Iterator<byte[]> unread, Replies.Items<KvReply> taken) {
    }

    private final Keyspace keys;
    private final List<Stream> streams = new ArrayList<>();
    private final List<Stream> needed = new ArrayList<>();
    private final List<Stream> optional = new ArrayList<>();
    private final long room;
    private long bytes = EMPTY_ARRAY_BYTES;
    private boolean isEmpty = true;

    FittingEntries(Keyspace keys) {
        this.keys = keys;
        this.room = keys.work().replyRoom();
    }

    /**
     * Adds a stream that has unread entries.
     *
     * @param isNeeded whether its first entry must be in the reply, since the reader could not ask for it again
     */
    void add(byte[] key, Iterable<byte[]> unread, boolean isNeeded) {
        streams.add(new Stream(Replies.bulk(key), unread.iterator(), Replies.Items.ofReplies(keys)));
        (isNeeded ? needed : optional).add(streams.getLast());
    }

    /** Returns keys and their entries in turn, in the order of {@link #add}. */
    List<KvReply> take() {
        for (final Stream stream : needed) {
            if (!takeNext(stream)) {
                throw StreamCommands.tooLong();
            }
        }
        if (optional.size() > 1) {
            Collections.rotate(optional, keys.random().nextInt(optional.size()));
        }
        final Deque<Stream> turns = new ArrayDeque<>(optional);
        for (Stream next = turns.poll(); next != null && takeNext(next); next = turns.poll()) {
            if (next.unread().hasNext()) {
                turns.add(next);
            }
        }
        final List<KvReply> found = new ArrayList<>();
        for (final Stream stream : streams) {
            if (!stream.taken().list().isEmpty()) {
                found.add(stream.key());
                found.add(new KvReply.Many(KvReply.Shape.ARRAY, stream.taken().list()));
            }
        }
        return found;
    }

    /** Tells whether the entry fits. The first is always tried: an empty reply would say that nothing is new. */
    private boolean takeNext(Stream stream) {
        final KvReply entry = StreamCommands.replyOf(stream.unread().next());
        bytes += Long.BYTES + entry.keptBytes();
        if (stream.taken().list().isEmpty()) {
            bytes += 2L * Long.BYTES + stream.key().keptBytes() + EMPTY_ARRAY_BYTES;
        }
        if (bytes > room && !isEmpty) {
            return false;
        }
        stream.taken().add(entry);
        isEmpty = false;
        return true;
    }
}
