package io.balsa.kv.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.command.Effort;
import io.balsa.kv.command.Work;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.wire.OpCode;
import io.balsa.raft.shared.GuardedLogger;

/**
 * Executes commands on a draft. A command that fails leaves the draft as it was. A draft collects the unpublished
 * changes of one entry. Its meter is the {@code Work} that bounds the entry's steps and memory.
 */
sealed class Execution permits ScriptRun {
    private static final System.Logger LOG = GuardedLogger.of(Execution.class);
    private static final KvReply.Failure TOO_LONG = KvReply.Failure.error("the reply would pass " + Limits.REPLY_BYTES
        + " bytes, " + Limits.REPLY_VALUES + " values or " + Limits.REPLY_DEPTH + " nested arrays; nothing was "
        + "changed. Ask for less at a time");
    /** Bounds the string bytes that one entry writes. Changing it would change how old entries replay. */
    private static final long MAX_STRING_BYTES = 32 << 20;
    static final KvReply.Failure TOO_COSTLY = KvReply.Failure.error("the commands would search more than " + Work.STEPS
        + " elements or rewrite more than " + MAX_STRING_BYTES + " bytes; nothing was changed. Split them");

    private final Draft draft;
    private final UnaryOperator<KvReply> asKept;
    /**
     * Whether the draft's {@link Work} counts steps. Entries without an allowance, as in old logs, estimate their
     * steps from value sizes instead.
     */
    private boolean countsSteps;
    private long estimatedSteps;

    Execution(Draft draft) {
        this(draft, UnaryOperator.identity());
    }

    /** Creates an execution in which {@code asKept} may replace each call's reply by an equal one, to share memory. */
    Execution(Draft draft, UnaryOperator<KvReply> asKept) {
        this.draft = draft;
        this.asKept = asKept;
    }

    /** Charges the steps and the memory of later commands to {@code work}. */
    final void bound(Work work) {
        draft.countIn(work);
        countsSteps = true;
    }

    /**
     * Executes {@code command}, and returns its reply. The caller has to check the watched keys of a transaction. If
     * the command has a memory allowance, that replaces any meter that {@code bound} has set. EFFECTS cannot be run
     * here, and throws. A command that exceeds the meter's limits is rolled back as a whole, and gets an error reply.
     */
    final KvReply run(Command command) {
        if (command.allowance() > 0) {
            // A single write has no step limit: it scans at most one value, and must succeed on the longest.
            final boolean isOneWrite = command.op() == OpCode.CALL && !command.isRead();
            bound(Work.ofEntry(isOneWrite ? Long.MAX_VALUE : Work.STEPS, command.allowance()));
        }
        if (command.needs(Needs.CHECKED_DUMPS)) {
            draft.work().checkDumps();
        }
        final Draft.Savepoint start = draft.savepoint();
        try {
            return dispatch(command, start);
        } catch (Work.ExceededException e) {
            return rollBack(start, e.failure());
        }
    }

    /** Executes the command by its operation. A CALL whose reply is too long is rolled back to {@code start}. */
    private KvReply dispatch(Command command, Draft.Savepoint start) {
        return switch (command.op()) {
            case GET, EXISTS, STRLEN, MGET, SET, APPEND, DEL, CAS, CASABSENT, MSET ->
                execute(CommandTable.find(command.op().name()), command.arguments());
            case INCRBY ->
                execute(CommandTable.find("INCRBY"), List.of(command.key(), Decimal.format(command.number())));
            case CALL -> {
                final KvReply reply = call(command.arguments());
                yield fits(reply, 0) && reply.keptBytes() <= Limits.REPLY_BYTES ? reply : rollBack(start, TOO_LONG);
            }
            case TRANSACTION -> callAll(Transaction.of(command.arguments()).commands(), start);
            case EFFECTS, NULL_VAL -> throw new IllegalArgumentException(command.op() + " is no command of a client");
        };
    }

    /**
     * Executes the commands of a transaction, and returns the array of their replies, whose bytes it charges to the
     * draft's meter. As in Redis, a failed command does not stop the later ones. It rolls back to {@code start} and
     * returns {@code TOO_LONG} if the replies exceed their limits, or {@code TOO_COSTLY} if {@code isExhausted} holds
     * before a command. The last command may therefore exceed the limits of {@code isExhausted}.
     */
    private KvReply callAll(List<List<byte[]>> commands, Draft.Savepoint start) {
        final List<KvReply> replies = new ArrayList<>(commands.size());
        long bytes = 0;
        for (final List<byte[]> words : commands) {
            if (isExhausted()) {
                return rollBack(start, TOO_COSTLY);
            }
            final KvReply reply = call(words);
            final long replyBytes = Long.BYTES + reply.keptBytes();
            bytes += replyBytes;
            if (bytes > Limits.REPLY_BYTES || !fits(reply, 1)) {
                return rollBack(start, TOO_LONG);
            }
            draft.work().keep(replyBytes);
            replies.add(reply);
        }
        return new KvReply.Many(KvReply.Shape.ARRAY, replies);
    }

    /**
     * Executes the command in {@code words} if its leading revision conditions hold. Each is a prefix of the form
     * {@code BALSA.IF key revision}. Throws an {@link IllegalStateException} if {@link CommandTable} lacks the command,
     * or its arity is wrong. An unmet condition gives an error reply.
     */
    final KvReply call(List<byte[]> words) {
        int first = 0;
        String name = CommandTable.name(words.getFirst());
        while (name.equals(Needs.IF) && first + Needs.IF_WORDS < words.size()) {
            final KvReply unmet = checkRevision(words.get(first + 1), words.get(first + 2));
            if (unmet != null) {
                return unmet;
            }
            first += Needs.IF_WORDS;
            name = CommandTable.name(words.get(first));
        }
        return call(name, words.subList(first, words.size()));
    }

    /**
     * Executes a command without conditions, estimates its steps unless they are counted, and returns its reply through
     * {@code asKept}. Throws for an unknown command or a wrong arity.
     *
     * @param words the whole command, beginning with its name
     */
    KvReply call(String name, List<byte[]> words) {
        final CommandSpec spec = CommandTable.find(name);
        if (spec == null || !spec.takes(words.size())) {
            throw new IllegalStateException("the log holds a form of the command " + name.replaceAll("[^!-~]", "?")
                + " which this version does not know; upgrade this node");
        }
        final long seen = draft.elementsSeen();
        final KvReply reply = execute(spec, words.subList(1, words.size()));
        if (!countsSteps) {
            addEstimatedSteps(spec.effort(), draft.elementsSeen() - seen, reply);
        }
        return asKept.apply(reply);
    }

    /**
     * Adds to {@code estimatedSteps} the cost of a command that has accessed values with so many {@code elements}.
     * SEARCHES costs all of them, STEPS at most {@code Limits.RANGE_KEYS}, and the other efforts nothing. An ERR reply
     * adds {@code Limits.REPLY_VALUES}, unless the effort is LOOKS_UP.
     */
    private void addEstimatedSteps(Effort effort, long elements, KvReply reply) {
        estimatedSteps += switch (effort) {
            case LOOKS_UP, LISTS -> 0;
            case STEPS -> Math.min(Limits.RANGE_KEYS, elements);
            case SEARCHES -> elements;
        };
        if (effort != Effort.LOOKS_UP && reply instanceof KvReply.Failure why && why.code() == KvReply.Code.ERR) {
            estimatedSteps += Limits.REPLY_VALUES; // it may have built most of a reply that was too long
        }
    }

    /**
     * Tells whether the commands so far have used up what one entry may cost. It checks only {@code estimatedSteps} and
     * the bytes of strings; the draft's meter throws by itself.
     */
    final boolean isExhausted() {
        return estimatedSteps > Work.STEPS || draft.stringBytes() > MAX_STRING_BYTES;
    }

    /**
     * Returns null if the revision of {@code key}, 0 for an absent key, equals the decimal number {@code expected}.
     * Otherwise returns an error reply, also if {@code expected} is no number or the draft refuses to read the key.
     */
    private KvReply checkRevision(byte[] key, byte[] expected) {
        if (!Decimal.isNumber(expected)) {
            return KvReply.Failure.error("value is not an integer or out of range");
        }
        try {
            final long revision = draft.revision(key);
            return revision == Decimal.parse(expected) ? null : new KvReply.Failure(KvReply.Code.VERBATIM,
                "REVISION the key is at " + revision + ", not at " + Decimal.parse(expected) + "; not executed");
        } catch (CommandException e) {
            return e.failure();
        }
    }

    /**
     * Runs the body of one command. If the body fails, rolls back its changes and returns the error reply. TOOLARGE
     * becomes a plain error, and an unexpected exception is logged. A {@code Work.ExceededException} is rethrown, and
     * the caller has to roll back.
     */
    private KvReply execute(CommandSpec spec, List<byte[]> arguments) {
        final Draft.Savepoint start = draft.savepoint();
        try {
            return spec.body().run(draft, arguments);
        } catch (Work.ExceededException e) {
            throw e; // it ends the other commands of the entry too
        } catch (CommandException e) {
            // TOOLARGE would tell the session that its number is still free
            return rollBack(start,
                e.failure().code() == KvReply.Code.TOOLARGE ? KvReply.Failure.error(e.getMessage()) : e.failure());
        } catch (RuntimeException e) { // it would stop every member at this entry, after each restart again
            LOG.log(System.Logger.Level.ERROR, spec.name() + " failed unexpectedly and had no effect; report this", e);
            return rollBack(start, KvReply.Failure.error("internal error in " + spec.name() + "; nothing was changed"));
        } finally {
            draft.work().endCommand();
        }
    }

    /** Undoes all changes since {@code start}, and returns {@code why}. */
    KvReply rollBack(Draft.Savepoint start, KvReply.Failure why) {
        draft.rollBackTo(start);
        return why;
    }

    /**
     * Tells whether {@code reply} is within the limits on items and nesting that a snapshot has for stored replies.
     * {@code depth} is the number of arrays around the reply. Its size in bytes is not checked.
     */
    private static boolean fits(KvReply reply, int depth) {
        return switch (reply) {
            case KvReply.Values values -> values.values().size() <= Limits.REPLY_VALUES;
            case KvReply.Many many -> depth < Limits.REPLY_DEPTH && many.items().size() <= Limits.REPLY_VALUES
                && many.items().stream().allMatch(item -> fits(item, depth + 1));
            default -> true;
        };
    }
}
