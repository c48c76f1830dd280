package io.balsa.kv.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

import io.balsa.kv.wire.OpCode;

/**
 * Predicts the state after the entries under way, which are submitted and not yet applied, so that a {@link ScriptRun}
 * need not wait for their commit. If the prediction is wrong, the {@link Effects} of the run do not hold at their
 * entry. An instance is immutable.
 *
 * @param applied   the state that the prediction began with
 * @param view      the predicted state; its revisions above those of {@code applied} are invented
 * @param keptBytes an estimate of what it keeps alive beside the state: its own copies, and the values they replace
 */
public record SpeculativeState(KvView applied, KvView view, long keptBytes) {
    /** Returns the state with no entry under way. */
    public static SpeculativeState of(KvView applied) {
        return new SpeculativeState(applied, applied, 0);
    }

    /** Returns the same keys at another time. */
    public SpeculativeState at(Moment moment) {
        return moment.equals(view.moment()) ? this : new SpeculativeState(applied, view.at(moment), keptBytes);
    }

    /**
     * Returns the state after one more entry, as a member would execute it now. Returns this instance for a read, for
     * effects that do not hold, and if a watched key has changed.
     */
    public SpeculativeState after(Command command) {
        if (command.isRead()) {
            return this;
        }
        if (command.op() == OpCode.EFFECTS) {
            final Effects effects = decoded(command);
            return areUntouched(effects.watched()) && effects.holdAt(view)
                ? with(effects.executeOn(view, view.revision() + 1), command) : this;
        }
        if (command.op() == OpCode.TRANSACTION && !areUntouched(Transaction.of(command.arguments()).watched())) {
            return this;
        }
        final Draft draft = Draft.scratch(view, 0);
        new Execution(draft).run(command);
        return with(draft, command);
    }

    /**
     * Tells whether the run that gave {@code effects} would read the same of {@code view}. Watched keys are ignored.
     */
    public boolean admits(Command effects) {
        return decoded(effects).holdAt(view);
    }

    /** Tells whether the entries under way change any key. */
    public boolean hasChanges() {
        return view.revision() != applied.revision();
    }

    /**
     * Tells whether {@code key} exists in {@code view}, and an entry under way has set it. A removed key gives false.
     */
    public boolean hasChanged(byte[] key) {
        return view.revision(key) > applied.revision();
    }

    /**
     * Returns the state that {@code draft} shows, at this state's time. {@code keptBytes} grows by an estimate for the
     * draft's changes and for the arguments of {@code command}, which made them.
     */
    SpeculativeState with(Draft draft, Command command) {
        // The arguments and the copied parts count twice, since they may replace as much.
        long bytes = 2 * draft.work().keptBytes();
        for (final byte[] argument : command.arguments()) {
            bytes += 2L * argument.length;
        }
        for (final Draft.Event event : draft.events()) {
            bytes += switch (event) {
                case Draft.Replaced one -> one.change() == Draft.Change.EDITED ? one.freedBytes()
                    : bytesOf(view, one.key()) + bytesOf(draft.view(), one.key());
                case Draft.Cleared cleared -> view.heapBytes();
                case Draft.Published published -> 0;
            };
        }
        return new SpeculativeState(applied, draft.view().at(view.moment()), keptBytes + bytes);
    }

    /** Returns the heap bytes of the pair with {@code key} in {@code keys}, or 0 if there is none. */
    private static long bytesOf(KvView keys, byte[] key) {
        final Item item = keys.map().get(key);
        return item == null ? 0 : item.heapBytes(key);
    }

    /**
     * Tells whether no watched key has a later revision in {@code view} than its watch. It misses a key that was
     * removed since. That makes the prediction wrong, but is safe.
     */
    private boolean areUntouched(List<KeyRevision> watched) {
        return watched.stream().allMatch(watch -> view.revision(watch.key()) <= watch.revision());
    }

    private static Effects decoded(Command effects) {
        try {
            return Effects.of(effects.arguments());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
