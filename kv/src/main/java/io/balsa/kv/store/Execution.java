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
import io.balsa.raft.spi.GuardedLogger;

/** Executes commands on a draft. A command that fails leaves the draft as it was. */
sealed class Execution permits ScriptRun {
    private static final System.Logger LOG = GuardedLogger.of(Execution.class);
    private static final KvReply.Failure TOO_LONG = KvReply.Failure.error("the reply would pass " + Limits.REPLY_BYTES
        + " bytes, " + Limits.REPLY_VALUES + " values or " + Limits.REPLY_DEPTH + " nested arrays; nothing was "
        + "changed. Ask for less at a time");
    /** Every member does the work of an entry, at each replay again. These bounds are part of what an entry means. */
    private static final long MAX_STRING_BYTES = 32 << 20;
    static final KvReply.Failure TOO_COSTLY = KvReply.Failure.error("the commands would search more than " + Work.STEPS
        + " elements or rewrite more than " + MAX_STRING_BYTES + " bytes; nothing was changed. Split them");

    private final Draft draft;
    private final UnaryOperator<KvReply> asKept;
    /** Whether the draft's work bounds the steps; entries from before that estimate them by the sizes of values. */
    private boolean countsSteps;
    private long estimatedSteps;

    Execution(Draft draft) {
        this(draft, UnaryOperator.identity());
    }

    /** Lets {@code asKept} replace the reply of each command of the table by an equal one. */
    Execution(Draft draft, UnaryOperator<KvReply> asKept) {
        this.draft = draft;
        this.asKept = asKept;
    }

    /** Bounds the commands that follow. */
    final void bound(Work work, boolean stepsToo) {
        draft.countIn(work);
        countsSteps = stepsToo;
    }

    /** Returns the reply. The watched keys of a transaction are for the caller to check. */
    final KvReply run(Command command) {
        if (command.allowance() > 0) {
            // A write by itself goes through one value at most, and must get through the longest.
            final boolean isOneWrite = command.op() == OpCode.CALL && !command.isRead();
            bound(Work.ofEntry(isOneWrite ? Long.MAX_VALUE : Work.STEPS, command.allowance()), true);
        }
        final Draft.Savepoint start = draft.savepoint();
        try {
            return dispatch(command, start);
        } catch (Work.ExceededException e) {
            return rollBack(start, e.failure());
        }
    }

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

    /** As in Redis, the commands after one that fails are executed too. */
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

    /** Executes one command, name first. Throws an {@link IllegalStateException} for one that {@link Needs} refuses. */
    final KvReply call(List<byte[]> words) {
        int first = 0;
        String name = CommandTable.name(words.getFirst());
        while (name.equals(Needs.IF) && first + Needs.IF_WORDS < words.size()) {
            final KvReply unmet = unmet(words.get(first + 1), words.get(first + 2));
            if (unmet != null) {
                return unmet;
            }
            first += Needs.IF_WORDS;
            name = CommandTable.name(words.get(first));
        }
        return call(name, words.subList(first, words.size()));
    }

    KvReply call(String name, List<byte[]> words) {
        final CommandSpec spec = CommandTable.find(name);
        if (spec == null || !spec.takes(words.size())) {
            throw new IllegalStateException("the log holds a form of the command " + name.replaceAll("[^!-~]", "?")
                + " which this version does not know; upgrade this node");
        }
        final long seen = draft.elementsSeen();
        final KvReply reply = execute(spec, words.subList(1, words.size()));
        if (!countsSteps) {
            estimate(spec.effort(), draft.elementsSeen() - seen, reply);
        }
        return asKept.apply(reply);
    }

    private void estimate(Effort effort, long elements, KvReply reply) {
        estimatedSteps += switch (effort) {
            case LOOKS_UP, LISTS -> 0;
            case STEPS -> Math.min(Limits.RANGE_KEYS, elements);
            case SEARCHES -> elements;
        };
        if (effort != Effort.LOOKS_UP && reply instanceof KvReply.Failure why && why.code() == KvReply.Code.ERR) {
            estimatedSteps += Limits.REPLY_VALUES; // it may have built most of a reply that was too long
        }
    }

    /** Tells whether the commands so far have used up what one entry may cost. */
    final boolean isExhausted() {
        return estimatedSteps > Work.STEPS || draft.stringBytes() > MAX_STRING_BYTES;
    }

    private KvReply unmet(byte[] key, byte[] expected) {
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

    KvReply rollBack(Draft.Savepoint start, KvReply.Failure why) {
        draft.rollBackTo(start);
        return why;
    }

    /** Tells whether a snapshot could hold this reply for its session. */
    private static boolean fits(KvReply reply, int depth) {
        return switch (reply) {
            case KvReply.Values values -> values.values().size() <= Limits.REPLY_VALUES;
            case KvReply.Many many -> depth < Limits.REPLY_DEPTH && many.items().size() <= Limits.REPLY_VALUES
                && many.items().stream().allMatch(item -> fits(item, depth + 1));
            default -> true;
        };
    }
}
