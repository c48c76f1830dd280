package io.balsa.raft.internal.session;

import java.util.Arrays;

import io.balsa.raft.CommandId;

/**
 * Books consecutive commands of one session together, or one request. They share their header, and are all sent or all
 * unsent. A <i>place</i> counts from the first of them; sequence and ticket rise with it.
 *
 * <p>A run lies within one aligned <i>block</i> of 64 sequences. So one word says which places are still pending, and
 * one look into a table finds the runs that hold a sequence. A request has no sequence, and is filed under its origin
 * and ticket instead.
 */
final class SubmissionRun {
    static final int BLOCK = Long.SIZE;
    /** Follows all places. */
    static final int END = BLOCK;
    private static final int GROWTH = 8;

    /**
     * Holds what the entries of a run have in common. A repetition has the same bytes, since a leader may join the
     * parts of two copies.
     *
     * @param origin names this start of the member; for a command of its own session, it is that session
     * @param stream the stream of this member that takes the answers, or null
     */
    record Header(byte operation, long origin, long session, long firstUnanswered, OrderedStream<?> stream) {
    }

    final Header header;
    final long firstSequence;
    final long firstTicket;
    private Submission<?>[] members;
    private int length;
    /** Has the bit of each place that is still pending. */
    private long pendingPlaces;

    /** Is set once sending has begun. A later command would inherit a history that is not its own. */
    boolean isSealed;
    /** A lower bound on the deadlines of its submissions. */
    long deadlineNs = Long.MAX_VALUE;
    /** Whether the route has taken its entries since it was last scheduled. {@link PendingRuns} sets it. */
    boolean isSent;
    /** The value of {@link LeaderRoute#forwardedBytes} after the route took its entries. */
    long routeBytes;
    /** When its entries were last known to be on their way to the leader. */
    long sentNs;
    /** Counts how often it was overdue since the route last changed, for the backoff. */
    int repeats;
    /** How often its entries were sent, to whichever leader. */
    int copies;
    /** The leader's last index when the run became overdue. It is repeated only once that index is applied. */
    long backlogIndex = Long.MAX_VALUE;
    /** Whether a snapshot may cover its entries, which this member then never saw. */
    boolean mayBeInSnapshot;
    /** Its neighbours in {@link PendingRuns}. */
    SubmissionRun earlier;
    SubmissionRun later;
    /** The next pending run whose block has the same hash. */
    SubmissionRun nextInBlock;

    SubmissionRun(Header header, long firstSequence, long firstTicket) {
        this.header = header;
        this.firstSequence = firstSequence;
        this.firstTicket = firstTicket;
        members = new Submission<?>[1];
    }

    /** Returns whether a command with these fields follows the last one of this run, within its block. */
    boolean isContinuedBy(byte operation, long session, long sequence, long firstUnanswered, OrderedStream<?> stream) {
        return sequence == firstSequence + length && sequence % BLOCK != 0 && session == header.session
            && operation == header.operation && firstUnanswered == header.firstUnanswered && stream == header.stream;
    }

    void add(Submission<?> submission) {
        if (length == members.length) {
            members = Arrays.copyOf(members, GROWTH * length);
        }
        submission.ticket = firstTicket + length;
        pendingPlaces |= 1L << length;
        members[length++] = submission;
    }

    void remove(int place) {
        pendingPlaces &= ~(1L << place);
        members[place] = null;
    }

    /** Moves the places before {@code place} to a new run with the same history, and returns that. */
    SubmissionRun splitBefore(int place) {
        final SubmissionRun front = new SubmissionRun(header, firstSequence, firstTicket);
        front.members = members;
        front.length = place;
        front.pendingPlaces = pendingPlaces & ((1L << place) - 1);
        front.deadlineNs = deadlineNs;
        front.repeats = repeats;
        front.copies = copies;
        front.mayBeInSnapshot = mayBeInSnapshot;
        pendingPlaces ^= front.pendingPlaces;
        return front;
    }

    /** Returns how many places are pending. */
    int size() {
        return Long.bitCount(pendingPlaces);
    }

    /** Returns how many places before {@code place} are pending. */
    int sizeBefore(int place) {
        return Long.bitCount(pendingPlaces & ((1L << place) - 1));
    }

    boolean isEmpty() {
        return pendingPlaces == 0;
    }

    /** Returns the first pending place from {@code place} on, or {@link #END}. */
    int next(int place) {
        return place < END ? Long.numberOfTrailingZeros(pendingPlaces & (-1L << place)) : END;
    }

    /** Returns whether {@code place}, which may be any number, is pending. */
    boolean has(long place) {
        return place >= 0 && place < END && (pendingPlaces >>> place & 1) != 0;
    }

    /** Returns the place of a sequence that this run holds. */
    int placeOf(long sequence) {
        return (int) (sequence - firstSequence);
    }

    Submission<?> at(int place) {
        return members[place];
    }

    boolean holdsCommands() {
        return Submission.isCommand(header.operation);
    }

    /**
     * Returns whether the entry at this pending place has lost its purpose. A stream's command outlives its caller's
     * timeout, and is over here once the stream has cancelled this attempt.
     */
    boolean isOver(int place) {
        return header.stream == null ? members[place].isOver() : members[place].ticket != firstTicket + place;
    }

    /** Returns the ticket in the entry at {@code place}. For a command of the own session, that is the sequence. */
    long entryTicket(int place) {
        return (header.origin == header.session ? firstSequence : firstTicket) + place;
    }

    /**
     * Writes the entry at {@code place}, with its body from {@code COMMAND_HEADER} on, and returns the offset at which
     * it begins. A request's body is its whole entry.
     */
    int write(int place, byte[] entry) {
        final byte[] body = members[place].body;
        System.arraycopy(body, 0, entry, SessionEntry.COMMAND_HEADER, body.length);
        if (!holdsCommands()) {
            return SessionEntry.COMMAND_HEADER;
        }
        final CommandId id = new CommandId(header.session, firstSequence + place, header.firstUnanswered);
        return header.origin == header.session ? SessionEntry.writeOwnSessionHeader(entry, id)
            : SessionEntry.writeCompactHeader(entry, header.operation, header.origin, entryTicket(place), id);
    }
}
