package io.balsa.kv.server.script;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

import io.balsa.kv.server.route.Route.Result;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Effects;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.kv.store.KvView;
import io.balsa.kv.store.SpeculativeState;
import io.balsa.kv.wire.OpCode;

/**
 * Lists the entries that this member has proposed and not applied yet, and keeps the {@link SpeculativeState} of them.
 * One thread at a time calls {@code speculate} or {@code extend}; the rest is for any thread.
 */
final class InFlight {
    /** The cluster time advances only by entries, so it counts as stale once the log has been idle for this long. */
    private static final long MAX_IDLE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Holds one proposal. Its {@code serial} counts the proposals listed here, and is no log index. */
    static final class Entry {
        private final long serial;
        private final Command command;
        private final long offeredNs;
        private volatile boolean hasFailed;

        private Entry(long serial, Command command, long offeredNs) {
            this.serial = serial;
            this.command = command;
            this.offeredNs = offeredNs;
        }
    }

    /** Holds the applied {@code view}, which includes the entries up to {@code serial} and no later ones. */
    private record Applied(long serial, KvView view) {
    }

    private final KvStateMachine machine;
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private volatile long lastSerial;
    /**
     * The latest applied state on which speculation can build; null before the first entry and after {@link #clear}.
     */
    private volatile Applied applied;
    /** When a listed entry was last applied. It starts so far in the past that {@code isBusy} is false. */
    private volatile long appliedNs;
    private volatile long commitNs;
    private volatile boolean isUnreliable;
    /**
     * The last speculative state, or null. It has the entries after {@link #baseSerial}, up to
     * {@link #speculatedSerial}.
     */
    private volatile SpeculativeState state;
    private long baseSerial;
    private volatile long speculatedSerial;

    InFlight(KvStateMachine machine, long nowNs) {
        this.machine = machine;
        appliedNs = nowNs - 2 * MAX_IDLE_NS;
    }

    /** Lists a command just before it is offered. If the list was empty, the current view becomes {@code applied}. */
    synchronized Entry add(Command command, long nowNs) {
        final long serial = lastSerial + 1;
        if (pruneAndCheckEmpty()) {
            applied = new Applied(serial - 1, machine.view());
        }
        lastSerial = serial;
        entries.add(new Entry(serial, command, nowNs));
        return entries.getLast();
    }

    /** Excludes {@code entry} from speculation, since it was refused as soon as it was offered. */
    void refused(Entry entry) {
        entry.hasFailed = true;
    }

    /**
     * Records the outcome of {@code entry}. Takes no lock, since the node's loop calls it right after applying. A
     * refused, lost or outdated entry, or one with a session error, is marked as failed and sets {@code isUnreliable}.
     * Any other advances {@code applied} to the current view, unless {@code applied} is null or includes the entry
     * already. Every {@code Answered} result updates {@code appliedNs} and {@code commitNs}. The speculative state is
     * dropped if it lacks the entry. An entry is outdated if it holds precomputed effects that were no longer valid
     * when it was applied.
     */
    void settled(Entry entry, Result result, long nowNs) {
        if (result instanceof Result.Answered answered && !answered.reply().equals(Effects.OUTDATED)
            && !answered.isSessionError()) {
            final Applied before = applied;
            if (before != null && before.serial < entry.serial) {
                applied = new Applied(entry.serial, machine.view());
            }
        } else {
            isUnreliable = true;
            entry.hasFailed = true;
        }
        if (entry.serial > speculatedSerial) {
            state = null; // it is of no more use, and has not counted what this entry replaced
        }
        if (result instanceof Result.Answered) {
            appliedNs = nowNs;
            commitNs = nowNs - entry.offeredNs;
        }
    }

    /** Returns the latency, from offer to apply, of the entry that was applied last. */
    long commitNs() {
        return commitNs;
    }

    /**
     * Tells whether, since the last {@code clear}, a speculative state grew too large or an entry was settled without a
     * sure effect.
     */
    boolean isUnreliable() {
        return isUnreliable;
    }

    /** Removes the leading entries that are applied or have failed, and tells whether none is left. */
    synchronized boolean pruneAndCheckEmpty() {
        dropUpTo(applied);
        return entries.isEmpty();
    }

    /**
     * Tells whether the effects of a script are still listed, after pruning the list as {@code pruneAndCheckEmpty}
     * does.
     */
    synchronized boolean hasScripts() {
        return !pruneAndCheckEmpty() && entries.stream().anyMatch(entry -> entry.command.op() == OpCode.EFFECTS);
    }

    /** Removes the leading entries that have failed or that {@code last} includes. */
    private void dropUpTo(Applied last) {
        while (!entries.isEmpty() && (entries.getFirst().hasFailed || entries.getFirst().serial <= last.serial)) {
            entries.removeFirst();
        }
    }

    /**
     * Tells whether the log was idle for at most {@link #MAX_IDLE_NS} after the last applied entry, so that the cluster
     * time is only about one commit old. The idle time ends with the offer of the oldest listed entry, or at
     * {@code nowNs} if there is none. Only entries that were listed here count.
     */
    synchronized boolean isBusy(long nowNs) {
        return (pruneAndCheckEmpty() ? nowNs : entries.getFirst().offeredNs) - appliedNs <= MAX_IDLE_NS;
    }

    /** Tells whether an entry was added that the last speculative state lacks. */
    boolean hasNewEntries() {
        return lastSerial != speculatedSerial;
    }

    /** Forgets all entries, and lets go of the states. It also resets {@code isUnreliable}. */
    synchronized void clear() {
        entries.clear();
        applied = null;
        state = null;
        isUnreliable = false;
    }

    /**
     * Returns the state as it will be after all listed entries, at the last applied cluster time. The state is rebuilt
     * once as many entries were applied as are in flight, so on average an entry is executed here at most twice. No
     * entry is executed on a state that has no time yet. A result of null sets {@code isUnreliable}.
     *
     * @param allowance the bytes that the speculative state may keep in addition to the applied one
     * @return the state, or null if it exceeds {@code allowance}
     */
    SpeculativeState speculate(long allowance) {
        final ArrayDeque<Command> newer = new ArrayDeque<>();
        SpeculativeState built = state;
        synchronized (this) {
            final Applied last = applied;
            dropUpTo(last);
            final KvView now = machine.view();
            if (entries.isEmpty()) {
                built = beginAt(lastSerial, now);
            } else if (built == null || last.serial > speculatedSerial
                || last.serial - baseSerial >= entries.size()) {
                built = beginAt(last.serial, now.written() == last.view.written() ? now : last.view);
            }
            final Iterator<Entry> backwards = entries.descendingIterator();
            for (Entry entry = next(backwards); entry != null; entry = next(backwards)) {
                if (!entry.hasFailed) {
                    newer.addFirst(entry.command);
                }
            }
            speculatedSerial = lastSerial;
            state = null;
            built = built.at(now.moment());
        }
        while (!newer.isEmpty() && built.view().knowsTime()) {
            built = built.after(newer.removeFirst());
            if (built.keptBytes() > allowance) {
                isUnreliable = true;
                return null;
            }
        }
        state = built;
        return built;
    }

    /**
     * Makes {@code longer}, which has one entry more than the last speculative state, the new {@code state}, and
     * increments {@code speculatedSerial}. Does nothing if {@code longer} keeps more than {@code allowance} bytes.
     */
    void extend(SpeculativeState longer, long allowance) {
        if (longer.keptBytes() <= allowance) {
            final long serial = speculatedSerial + 1;
            speculatedSerial = serial;
            state = longer;
        }
    }

    /** Returns the next older entry that the speculative state lacks, or null. */
    private Entry next(Iterator<Entry> backwards) {
        final Entry entry = backwards.hasNext() ? backwards.next() : null;
        return entry != null && entry.serial > speculatedSerial ? entry : null;
    }

    /**
     * Sets {@code baseSerial} and {@code speculatedSerial} to {@code serial}, and returns a new speculative state of
     * {@code view}, which includes the entries up to {@code serial}. The field {@code state} is left to the caller.
     */
    private SpeculativeState beginAt(long serial, KvView view) {
        baseSerial = serial;
        speculatedSerial = serial;
        return SpeculativeState.of(view);
    }
}
