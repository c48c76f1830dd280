package io.balsa.raft.internal.session;

import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.spi.StateHash;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Holds the runs that wait for their entries to be applied, by rising ticket, and finds them by session and sequence.
 * Several runs may hold copies of one command. A run leaves with its last submission.
 */
final class PendingRuns {
    /** Maps the hash of a session's block to the newest run in it. Older ones follow through {@code nextInBlock}. */
    private final Long2ObjectHashMap<SubmissionRun> blocks = new Long2ObjectHashMap<>();
    private int size;
    private int sent;
    private SubmissionRun first;
    private SubmissionRun last;

    /** Returns how many submissions the runs hold. */
    int size() {
        return size;
    }

    boolean isEmpty() {
        return first == null;
    }

    /** Returns how many submissions the sent runs hold. */
    int sent() {
        return sent;
    }

    void countAsSent(SubmissionRun run, boolean isSent) {
        if (run.isSent != isSent) {
            run.isSent = isSent;
            sent += isSent ? run.size() : -run.size();
        }
    }

    /** Adds a submission to an unsent run, which is the newest one or empty. */
    void add(SubmissionRun run, Submission<?> submission) {
        final boolean isNew = run.isEmpty();
        run.add(submission);
        size++;
        if (isNew) {
            insertBefore(null, run);
        }
    }

    /** Makes the places of an unsent run before {@code place} a run of their own, and returns that. */
    SubmissionRun splitBefore(SubmissionRun run, int place) {
        final SubmissionRun front = run.splitBefore(place);
        assert !run.isSent && !run.isEmpty() && !front.isEmpty() : "a split leaves two unsent runs";
        insertBefore(run, front);
        return front;
    }

    private void insertBefore(SubmissionRun later, SubmissionRun run) {
        join(later == null ? last : later.earlier, run);
        join(run, later);
        run.nextInBlock = blocks.put(keyOf(run.header.session(), run.firstSequence), run); // last, since it may grow
    }

    private void join(SubmissionRun earlier, SubmissionRun later) {
        if (earlier == null) {
            first = later;
        } else {
            earlier.later = later;
        }
        if (later == null) {
            last = earlier;
        } else {
            later.earlier = earlier;
        }
    }

    /** Removes the submission at a pending place, and returns it. */
    Submission<?> remove(SubmissionRun run, int place) {
        final Submission<?> submission = run.at(place);
        run.remove(place);
        size--;
        sent -= run.isSent ? 1 : 0;
        if (run.isEmpty()) {
            join(run.earlier, run.later);
            run.earlier = null;
            run.later = null;
            takeFromBlock(run);
        }
        return submission;
    }

    private void takeFromBlock(SubmissionRun run) {
        final long key = keyOf(run.header.session(), run.firstSequence);
        SubmissionRun before = blocks.get(key);
        if (before != run) {
            while (before.nextInBlock != run) {
                before = before.nextInBlock;
            }
            before.nextInBlock = run.nextInBlock;
        } else if (run.nextInBlock == null) {
            blocks.remove(key);
        } else {
            blocks.put(key, run.nextInBlock);
        }
        run.nextInBlock = null;
    }

    private static long keyOf(long session, long sequence) {
        return StateHash.of(session, sequence / SubmissionRun.BLOCK);
    }

    /** Returns a run that holds this command, or null. */
    SubmissionRun withCommand(long session, long sequence) {
        return find(blocks.get(keyOf(session, sequence)), true, session, sequence);
    }

    /** Returns the next run after {@code run} that holds a copy of its command with this sequence, or null. */
    static SubmissionRun withNextCopy(SubmissionRun run, long sequence) {
        return find(run.nextInBlock, true, run.header.session(), sequence);
    }

    /** Returns the run of this request, or null. */
    SubmissionRun withRequest(long origin, long ticket) {
        return find(blocks.get(keyOf(origin, ticket)), false, origin, ticket);
    }

    private static SubmissionRun find(SubmissionRun from, boolean isCommand, long session, long sequence) {
        SubmissionRun run = from;
        while (run != null && !(run.has(sequence - run.firstSequence) && run.header.session() == session
            && run.holdsCommands() == isCommand)) {
            run = run.nextInBlock;
        }
        return run;
    }

    /** Returns the run whose entry has this origin and ticket, or null. It searches from the oldest run on. */
    SubmissionRun withEntry(long origin, long ticket) {
        SubmissionRun run = first;
        while (run != null && !(run.header.origin() == origin && run.has(ticket - run.entryTicket(0)))) {
            run = run.later;
        }
        return run;
    }

    /** Returns the lowest pending sequence of the own session, which lies from {@code from} on, or else {@code to}. */
    long lowest(long session, long from, long to) {
        long lowest = to;
        for (long block = from - from % SubmissionRun.BLOCK; block < lowest; block += SubmissionRun.BLOCK) {
            for (SubmissionRun run = blocks.get(keyOf(session, block)); run != null; run = run.nextInBlock) {
                if (run.header.session() == session && run.at(run.next(0)).usesOwnSession()) {
                    lowest = Math.min(lowest, run.firstSequence + run.next(0));
                }
            }
        }
        return lowest;
    }

    /** Returns whether a pending copy of this command was claimed for sending, so that it may take effect. */
    boolean hasClaimedCopy(long session, long sequence) {
        SubmissionRun run = withCommand(session, sequence);
        while (run != null && !run.at(run.placeOf(sequence)).isClaimed()) {
            run = withNextCopy(run, sequence);
        }
        return run != null;
    }

    /** Claims all pending copies of this command for sending, since the entry of one may answer the others. */
    void claimCopies(long session, long sequence) {
        for (SubmissionRun run = withCommand(session, sequence); run != null; run = withNextCopy(run, sequence)) {
            run.at(run.placeOf(sequence)).claimForSending();
        }
    }

    /** Returns the run with the lowest ticket, or null. The others follow through {@code later}. */
    SubmissionRun first() {
        return first;
    }

    /** Returns the runs by rising ticket, in a list that later changes leave as it is. */
    List<SubmissionRun> toList() {
        final List<SubmissionRun> runs = new ArrayList<>();
        for (SubmissionRun run = first; run != null; run = run.later) {
            runs.add(run);
        }
        return runs;
    }
}
