package io.balsa.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.command.Keyspace;
import io.balsa.kv.command.Work;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.script.ScriptHost;
import io.balsa.kv.wire.OpCode;

/**
 * Runs a command at the leader, on a view, to learn its {@link Effects}. Scripts run this way, so that no other member
 * runs Lua; so do commands such as COPY, whose need of memory depends on the keys. A draft holds the run's changes on
 * top of the view, which stays unchanged. An entry under way is one that is submitted and not yet applied.
 */
public final class ScriptRun extends Execution {
    private static final KvReply.Failure TOO_MUCH = KvReply.Failure.error("the writes and the reply must fit one log "
        + "entry of " + Limits.COMMAND_BYTES + " bytes; nothing was changed. Do less in one script or transaction");

    /**
     * Bounds one run.
     *
     * @param room   by how many bytes the state may grow
     * @param level  the highest level that the group has committed
     * @param isLate asked before each command; true fails the run and undoes its writes. Every member will spend as
     *               long on the writes as the leader does
     */
    public record Bounds(long room, int level, BooleanSupplier isLate) {
    }

    /** Ends a run whose writes do not fit the heap. */
    public static final class NoRoomException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NoRoomException() {
            super(null, null, false, false);
        }
    }

    /** Ends a run that meets a command above the group's level. */
    public static final class LevelException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** The command's name in upper case. */
        public final String command;
        /** The level that the command needs. */
        public final int level;

        LevelException(CommandSpec spec) {
            super(null, null, false, false);
            command = spec.name();
            level = spec.level();
        }
    }

    /**
     * Ends a run that has read something of a speculative state which its {@link Effects} cannot state as a condition.
     * The run can be repeated once the entries under way are applied.
     */
    public static final class TooEarlyException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** The key whose pending change the run must wait for, or null if it must wait for all pending changes. */
        public final byte[] key;

        TooEarlyException(byte[] key) {
            super(null, null, false, false);
            this.key = key;
        }
    }

    /** Holds a command that has changed the draft, and how many events the draft had before it. */
    private record Write(List<byte[]> words, int eventsBefore) {
    }

    private final SpeculativeState state;
    private final KvView view;
    private final TracedDraft draft;
    private final BiFunction<List<byte[]>, ScriptHost, KvReply> scripts;
    private final Bounds bounds;
    private final List<Write> writes = new ArrayList<>();
    private long writtenBytes;
    private long growth;
    /** Whether {@code draft} shows the state after the run's entry, provided that the entry's conditions hold. */
    private boolean draftPredicts;

    /**
     * Prepares one run on {@code view}. {@code scripts} executes EVAL and its relatives, and {@code seed} seeds the
     * random choices of commands.
     */
    public ScriptRun(KvView view, BiFunction<List<byte[]>, ScriptHost, KvReply> scripts, Bounds bounds, long seed) {
        this(SpeculativeState.of(view), scripts, bounds, seed);
    }

    /** Prepares a run on the state that the uncommitted entries will produce. */
    public ScriptRun(SpeculativeState state, BiFunction<List<byte[]>, ScriptHost, KvReply> scripts, Bounds bounds,
                     long seed) {
        this(state, new TracedDraft(state, seed), scripts, bounds);
    }

    private ScriptRun(SpeculativeState state, TracedDraft draft, BiFunction<List<byte[]>, ScriptHost, KvReply> scripts,
                      Bounds bounds) {
        super(draft);
        this.state = state;
        this.view = draft.view();
        this.draft = draft;
        this.scripts = scripts;
        this.bounds = bounds;
        final long allowance = HeapShare.allowance(view.heapBytes(), bounds.room);
        bound(Work.ofScriptRun(allowance));
    }

    /**
     * Runs a command, and returns the {@link Effects} that the log gets in its place: what it has read, its writes and
     * its reply. If they do not fit one entry, the result has no writes and the reply {@code TOO_MUCH}.
     *
     * @param latest the cluster time up to which the result holds if the command has read the time
     * @throws NoRoomException   when the state would grow by more than there is room for
     * @throws LevelException    when a script calls a command that the group does not have yet
     * @throws TooEarlyException when the entries under way have to be applied first
     */
    public Command effectsOf(Command command, long latest) {
        final Draft.Savepoint start = draft.savepoint();
        KvReply reply;
        try {
            reply = run(command);
        } catch (CommandException boundPassed) {
            reply = rollBack(start, boundPassed.failure());
        }
        draft.endCommand();
        final List<KeyContent> predicted = predicted();
        final long rights = command.number() & (Needs.READ_RIGHT | Needs.WRITE_RIGHT);
        final Command effects = new Effects(
            command.op() == OpCode.TRANSACTION ? Transaction.of(command.arguments()).watched() : List.of(),
            draft.read(), draft.hasReadAll() ? view.revision() : Effects.ANY,
            draft.hasListedKeys() ? view.written() : Effects.ANY,
            draft.hasReadTime() ? view.now() : Effects.ANY,
            Math.min(draft.listedUntil(), draft.hasReadTime() ? latest : Keyspace.NEVER),
            writes.stream().map(Write::words).toList(), reply,
            view.moment().hasDate() ? OptionalLong.of(view.moment().dateAhead()) : OptionalLong.empty(),
            predicted).command(rights);
        if (!effects.fits() && state.hasChanges()) {
            throw new TooEarlyException(null); // the entry of this failure names nothing that was read
        }
        draftPredicts = effects.fits() && command.op() != OpCode.TRANSACTION; // a watched key may stop a transaction
        return effects.fits() ? effects
            : new Effects(List.of(), List.of(), Effects.ANY, Effects.ANY, Effects.ANY, Keyspace.NEVER, List.of(),
                TOO_MUCH, OptionalLong.empty(), List.of())
                .command(rights);
    }

    /**
     * Returns the expected content of the keys that the run has read and that entries under way have set. The list is
     * empty if those entries change nothing.
     *
     * @throws TooEarlyException when there are such changes, and the run has listed keys, has read too many keys or too
     *                           many bytes of predicted strings, or has read an {@code undecidedKey}; also for any
     *                           predicted key while the state has no date
     */
    private List<KeyContent> predicted() {
        if (!state.hasChanges()) {
            return List.of();
        }
        // Every member takes the digests, at each replay again, and no step counts them.
        if (draft.hasReadAll() || draft.hasListedKeys() || draft.digestedBytes() > Limits.VALUE_BYTES) {
            throw new TooEarlyException(null);
        }
        final List<KeyContent> predicted = draft.predicted();
        final boolean mayPredict = view.moment().hasDate();
        final byte[] awaited = mayPredict || predicted.isEmpty() ? draft.undecidedKey() : predicted.getFirst().key();
        if (awaited != null) {
            throw new TooEarlyException(awaited);
        }
        return predicted;
    }

    /**
     * Returns the speculative state after {@code effects}, the result of {@link #effectsOf}. It reuses the run's draft,
     * unless the command was a transaction or its effects did not fit one entry.
     */
    public SpeculativeState stateAfter(Command effects) {
        return draftPredicts ? state.with(draft, effects) : state.after(effects);
    }

    /** Returns the most bytes that the state had grown by during the run. */
    public long growth() {
        return growth;
    }

    /**
     * Executes one command of the run, and adds it to {@code writes} if it has changed the draft. Throws a
     * {@link CommandException} if the run is late or has used up its work, and a {@link LevelException} if the command
     * is above the group's level.
     */
    @Override
    KvReply call(String name, List<byte[]> words) {
        if (bounds.isLate.getAsBoolean()) {
            throw new CommandException("the script or transaction has run for too long; nothing was changed");
        }
        if (isExhausted()) {
            throw new CommandException(TOO_COSTLY);
        }
        if (Needs.isOfScripts(name)) {
            return callScript(name, words);
        }
        final CommandSpec spec = CommandTable.find(name);
        if (spec.level() > bounds.level) {
            throw new LevelException(spec);
        }
        final int eventsBefore = draft.events().size();
        final KvReply reply = super.call(name, words);
        if (spec.has(CommandSpec.Trait.SHOWS_TIME)) {
            draft.now();
        }
        draft.endCommand();
        if (draft.events().size() > eventsBefore) {
            note(new Write(words, eventsBefore));
        }
        return reply;
    }

    /**
     * Runs EVAL or a relative through {@code scripts}, and returns its reply. A NOSCRIPT reply without new writes is
     * thrown as a {@link CommandException}, which undoes the whole transaction: the client has loaded the script, and
     * cannot know that it was evicted.
     */
    private KvReply callScript(String name, List<byte[]> words) {
        final int writesBefore = writes.size();
        final KvReply reply = scripts.apply(words, called -> callFromScript(called, name.endsWith("_RO")));
        if (reply instanceof KvReply.Failure why && why.line().startsWith("NOSCRIPT ")
            && writes.size() == writesBefore) {
            throw new CommandException(why);
        }
        return reply;
    }

    /**
     * Adds {@code write} to the run's writes, and updates {@code growth}. Throws a {@link CommandException} if the
     * writes exceed one log entry, and a {@link NoRoomException} if the growth exceeds {@code bounds.room}.
     */
    private void note(Write write) {
        writes.add(write);
        writtenBytes += write.words.stream().mapToLong(word -> word.length + 1L).sum();
        if (writtenBytes > Limits.COMMAND_BYTES) {
            throw new CommandException(TOO_MUCH);
        }
        growth = Math.max(growth, draft.view().heapBytes() - view.heapBytes());
        if (growth > bounds.room) {
            throw new NoRoomException();
        }
    }

    /**
     * Executes a command that a script calls. Returns an error instead if the command is unknown, is itself a script
     * command or {@code BALSA.IF}, has a wrong number of words or too long a word, or writes although
     * {@code isReadOnly}.
     */
    private KvReply callFromScript(List<byte[]> words, boolean isReadOnly) {
        final String name = CommandTable.name(words.getFirst());
        final CommandSpec spec = CommandTable.find(name);
        if (spec == null) {
            return KvReply.Failure.error(Needs.isKnown(name) ? "This Redis command is not allowed from script"
                : "Unknown Redis command called from script: '" + name.replaceAll("[^!-~]", "?") + "'");
        }
        if (!spec.takes(words.size())) {
            return KvReply.Failure.error("Wrong number of args calling Redis command from script");
        }
        if (isReadOnly && spec.has(CommandSpec.Trait.WRITES)) {
            return KvReply.Failure.error("Write commands are not allowed from read-only scripts.");
        }
        if (words.size() > Limits.ARGUMENTS || words.stream().anyMatch(word -> word.length > Limits.VALUE_BYTES)) {
            return KvReply.Failure.error("a command has at most " + Limits.ARGUMENTS + " words of "
                + Limits.VALUE_BYTES + " bytes each");
        }
        return call(name, words);
    }

    /** Undoes the draft's changes since {@code start}, and drops the {@code writes} that made them. */
    @Override
    KvReply rollBack(Draft.Savepoint start, KvReply.Failure why) {
        while (!writes.isEmpty() && writes.getLast().eventsBefore >= start.events()) {
            writes.removeLast();
        }
        return super.rollBack(start, why);
    }
}
