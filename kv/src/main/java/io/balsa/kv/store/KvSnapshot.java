package io.balsa.kv.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;

import io.balsa.kv.command.Keyspace;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Value;
import io.balsa.raft.shared.CountsGaps;
import io.balsa.raft.spi.StateMachine;

/**
 * Holds the store at one moment, and writes and reads it as a snapshot. The sessions come first, from the least to the
 * most recently used, and then the pairs, each a key with its value, in the order of their keys as unsigned bytes.
 * Equal states give equal bytes. In the layout below, a plural before a repeated item is the count of those items.
 * <pre>
 *   "BKV"  format  sessions  session ...  pairs  pair ...  end of the stream
 *
 *   session:  client  lastSequence  kept  reply ...        kept replies, the last of them of lastSequence
 *   pair:     bytes  bytes                                 key, value
 *
 *   reply:    1                                            Ok
 *             2  bytes                                     Text, in UTF-8
 *             3  signed                                    Int
 *             4  value                                     Bulk
 *             5  values  value ...                         Values
 *             6  bytes  bytes                              Failure: the code's name, the message
 *             7  bytes                                     Real
 *             8  shape  items  reply ...                   Many
 *
 *   bytes:    length  that many of them
 *   value:    0 for an absent one, else length + 1  that many bytes
 *   signed:   0, -1, 1, -2, ... as the numbers 0, 1, 2, 3, ...
 *   every number, these and lengths included, is of 1 to 10 bytes with 7 bits each, the lowest first; all but the last
 *   have their highest bit set
 * </pre>
 * That is format 1. Once the users were changed it is format 2, which has the users ({@link UsersFormat}) before the
 * sessions, and in each session its owner after the client. Once the store knows the time it is format 3:
 * <pre>
 *   "BKV"  3  time  revision  written  horizon  removals  (keyDigest  revision) ...  format  and so on, with
 *
 *   pair:     bytes  type  revision  expiry  parts  bytes ...      expiry 0: none; parts: see Value
 * </pre>
 * {@code written} is that of {@link KvView}, and {@code horizon} and the removals are those of {@link Removals}. Once
 * the store has a date it is format 4, {@code "BKV" 4 date time revision} and so on. The date is that of the wall
 * clock, and the time is the clock against which lifetimes run; see {@link Moment}. With the latest bound of
 * that date, which it keeps from level 10 on, it is format 5: {@code "BKV" 5 latestDate 4 date time} and so on.
 *
 * <p>Digests and heap sizes are left out, and are computed anew on reading. The bounds of {@link Sessions} are left out
 * too, since they are the same on every node.
 */
public record KvSnapshot(Sessions.Frozen sessions, KvView view, Users users, Removals removals)
    implements StateMachine.View {
    private static final byte[] MAGIC = {'B', 'K', 'V'};
    private static final int FORMAT = 1;
    private static final int FORMAT_WITH_USERS = 2;
    private static final int FORMAT_WITH_TIME = 3;
    private static final int FORMAT_WITH_DATE = 4;
    private static final int FORMAT_WITH_LATEST_DATE = 5;

    /** Holds the state that {@code read} has loaded from a snapshot. */
    record Restored(Sessions sessions, KvView view, Users users, Removals removals) {
    }

    /** Holds what precedes the sessions; {@code empty} is a view without keys that has the time and the revisions. */
    private record Head(KvView empty, Removals removals, Users users) {
    }

    @Override
    public void writeTo(OutputStream stream) throws IOException {
        final SnapshotOutput out = new SnapshotOutput(stream);
        out.raw(MAGIC);
        if (view.moment().hasLatestDate()) {
            out.number(FORMAT_WITH_LATEST_DATE);
            out.number(view.moment().latestDate());
        }
        if (view.knowsTime()) {
            out.number(view.moment().hasDate() ? FORMAT_WITH_DATE : FORMAT_WITH_TIME);
            if (view.moment().hasDate()) {
                out.number(view.moment().date());
            }
            out.number(view.now());
            out.number(view.revision());
            out.number(view.written());
            removals.writeTo(out);
        }
        if (users.isInitial()) {
            out.number(FORMAT);
        } else {
            out.number(FORMAT_WITH_USERS);
            UsersFormat.write(users, out);
        }
        final List<Session> ordered = sessions.inOrderOfUse();
        out.number(ordered.size());
        for (final Session session : ordered) {
            write(session, out);
        }
        out.number(view.map().size());
        for (final Map.Entry<byte[], Item> pair : view.map().entrySet()) {
            out.bytes(pair.getKey());
            write(pair.getValue(), out);
        }
    }

    /** Writes a pair without its key. Type, revision, expiry and part count are written only if the view has a time. */
    private void write(Item item, SnapshotOutput out) throws IOException {
        final Value value = item.value();
        if (view.knowsTime()) {
            out.number(value.type().id());
            out.number(item.revision());
            out.number(item.expiresAt() == Keyspace.NEVER ? 0 : item.expiresAt());
            out.number(value.partCount());
        }
        for (final byte[] part : value.parts()) {
            out.bytes(part);
        }
    }

    /** Writes a session with its kept replies. Its owner is written only once the users were changed. */
    private void write(Session session, SnapshotOutput out) throws IOException {
        out.number(session.client);
        if (!users.isInitial()) {
            out.number(session.owner);
        }
        out.number(session.lastSequence());
        out.number(session.lastSequence() + 1 - session.firstKept());
        for (long sequence = session.firstKept(); sequence <= session.lastSequence(); sequence++) {
            out.reply(session.reply(sequence));
        }
    }

    /** Summarises a snapshot by its numbers of sessions and keys, and the hash of its state. */
    public record Counts(int sessions, int keys, long stateHash) {
    }

    /**
     * Reads a whole snapshot to the end of {@code stream}, and returns its state. Beside that state it needs only a
     * buffer. It throws if the snapshot is damaged, is of an unknown format, or has more sessions or replies than
     * {@code bounds} allow.
     *
     * @param onGrowth is called after each pair with the restored sessions and the heap bytes of the pairs so far. It
     *                 may throw to end the reading
     */
    static Restored read(InputStream stream, Sessions.Bounds bounds, ObjLongConsumer<Sessions> onGrowth)
        throws IOException {
        final SnapshotInput in = new SnapshotInput(stream);
        final Head head = readHead(in);
        final Sessions sessions = readSessions(in, bounds, head.users);
        final SnapshotPairs pairs = new SnapshotPairs(in, head.empty, in.count("pairs", Integer.MAX_VALUE),
            bytes -> onGrowth.accept(sessions, bytes));
        final KvView view = pairs.read();
        in.requireEnd();
        return new Restored(sessions, view, head.users, head.removals);
    }

    /** Reads a whole snapshot as {@link #read} does, and returns its summary without keeping any pair in memory. */
    public static Counts count(InputStream stream, Sessions.Bounds bounds) throws IOException {
        final SnapshotInput in = new SnapshotInput(stream);
        final Head head = readHead(in);
        final Sessions sessions = readSessions(in, bounds, head.users);
        final int keys = in.count("pairs", Integer.MAX_VALUE);
        final KvView sums = new SnapshotPairs(in, head.empty, keys, bytes -> {}).skim();
        in.requireEnd();
        return new Counts(sessions.size(), keys,
            KvStateMachine.stateHash(sums, head.removals, sessions.digest(), head.users));
    }

    /** Reads all that precedes the sessions. Formats 1 and 2 give a view without a time, and no removals. */
    private static Head readHead(SnapshotInput in) throws IOException {
        in.requireRaw(MAGIC);
        final long first = in.number();
        final boolean isBounded = first == FORMAT_WITH_LATEST_DATE;
        final long latestDate = isBounded ? in.number() : CountsGaps.UNBOUNDED;
        final long format = isBounded ? in.number() : first;
        if (isBounded && (latestDate <= 0 || latestDate == CountsGaps.UNBOUNDED || format != FORMAT_WITH_DATE)) {
            throw in.damaged("the bound of its date is " + latestDate + ", before format " + format);
        }
        if (format != FORMAT_WITH_TIME && format != FORMAT_WITH_DATE) {
            return new Head(KvView.EMPTY, new Removals(), readUsers(in, format));
        }
        final long date = format == FORMAT_WITH_DATE ? in.number() : 0;
        if (format == FORMAT_WITH_DATE && date <= 0) {
            throw in.damaged("its date is " + date);
        }
        final KvView empty =
            KvView.EMPTY.at(new Moment(in.number(), date, latestDate)).cleared(in.number()).writtenAt(in.number());
        if (empty.now() <= 0) {
            throw in.damaged("its time is " + empty.now());
        }
        return new Head(empty, Removals.read(in), readUsers(in, in.number()));
    }

    /**
     * Reads the users for format 2, or returns the initial users for format 1, and throws for any other format.
     *
     * @param format the number that was just read, which from format 3 on is the last format number
     */
    private static Users readUsers(SnapshotInput in, long format) throws IOException {
        if (format != FORMAT && format != FORMAT_WITH_USERS) {
            throw new MalformedStateException("the snapshot is in format " + format
                + ", this version reads formats up to " + FORMAT_WITH_LATEST_DATE
                + "; upgrade this node");
        }
        return format == FORMAT ? Users.INITIAL : UsersFormat.read(in);
    }

    /**
     * Reads the sessions in their order of use, and throws for a duplicate or an impossible sequence number.
     * {@code users} only tells whether the sessions name their owners.
     */
    private static Sessions readSessions(SnapshotInput in, Sessions.Bounds bounds, Users users) throws IOException {
        final Sessions sessions = new Sessions(bounds);
        final int count = in.count("sessions", bounds.sessions());
        for (int i = 0; i < count; i++) {
            final long client = in.number();
            final long owner = users.isInitial() ? 0 : in.number();
            final long lastSequence = in.number();
            final List<KvReply> kept = replies(in, bounds);
            if (kept.size() > lastSequence) {
                throw in.damaged("session " + client + " keeps " + kept.size() + " replies, but executed "
                    + lastSequence + " commands");
            }
            sessions.restore(client, owner, lastSequence, kept);
            if (sessions.size() != i + 1 || lastSequence == Long.MAX_VALUE) {
                throw in.damaged("session " + client + " is there twice, or has no next sequence number");
            }
        }
        return sessions;
    }

    /** Reads the kept replies of one session, and throws if they are more than {@code bounds} allow. */
    private static List<KvReply> replies(SnapshotInput in, Sessions.Bounds bounds) throws IOException {
        final int count = in.count("replies of a session", bounds.replies());
        final List<KvReply> replies = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            replies.add(in.reply());
        }
        return replies;
    }
}
