package io.balsa.kv.server.script;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.script.Scripts;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Needs;
import io.balsa.kv.store.Transaction;
import io.balsa.kv.wire.OpCode;

/** Relates the scripts that one command or transaction loads, names or flushes to this member's cache. */
public final class ScriptUses {
    /** Holds a command with EVAL in place of EVALSHA, and the distinct texts that it has gained. */
    public record Expanded(Command command, Collection<byte[]> texts) {
    }

    /** Says what a step does with the cache. A malformed step does {@code NOTHING}. */
    private enum Kind {
        EVAL, EVALSHA, LOAD, EXISTS, FLUSH, NOTHING
    }

    /** Holds a single command, whose name is at {@code start}, behind any {@code BALSA.IF} prefixes. */
    private record Step(Kind kind, List<byte[]> words, int start) {
        static Step of(List<byte[]> words) {
            final int start = Needs.afterConditions(words);
            return new Step(kindOf(words.subList(start, words.size())), words, start);
        }

        /** Returns the text of an EVAL, or the SHA-1 of an EVALSHA. */
        byte[] script() {
            return words.get(start + 1);
        }

        List<byte[]> withText(byte[] text) {
            final List<byte[]> changed = new ArrayList<>(words);
            changed.set(start, CommandTable.name(words.get(start)).replace("SHA", "").getBytes(US_ASCII));
            changed.set(start + 1, text);
            return changed;
        }
    }

    private final Scripts cache;
    /** The command as a transaction, or null if it is a single one. */
    private final Transaction transaction;
    private final List<Step> steps;

    public ScriptUses(Command command, Scripts cache) {
        this.cache = cache;
        transaction = command.op() == OpCode.TRANSACTION ? Transaction.of(command.arguments()) : null;
        steps = transaction == null ? List.of(Step.of(command.words()))
            : transaction.commands().stream().map(Step::of).toList();
    }

    private static Kind kindOf(List<byte[]> words) {
        return switch (CommandTable.name(words.getFirst())) {
            case "EVAL", "EVAL_RO" -> hasItsKeys(words) ? Kind.EVAL : Kind.NOTHING;
            case "EVALSHA", "EVALSHA_RO" -> hasItsKeys(words) ? Kind.EVALSHA : Kind.NOTHING;
            case "SCRIPT" -> switch (CommandTable.name(words.get(1))) {
                case "LOAD" -> words.size() == 3 ? Kind.LOAD : Kind.NOTHING;
                case "EXISTS" -> Kind.EXISTS;
                case "FLUSH" -> Scripts.areFlushOptions(words.subList(2, words.size())) ? Kind.FLUSH : Kind.NOTHING;
                default -> Kind.NOTHING;
            };
            default -> Kind.NOTHING;
        };
    }

    private static boolean hasItsKeys(List<byte[]> words) {
        final long keys = Decimal.isNumber(words.get(2)) ? Decimal.parse(words.get(2)) : -1;
        return keys >= 0 && keys <= words.size() - 3;
    }

    /** Tells whether some EVALSHA names a script that the cache has. */
    public boolean namesCached() {
        return steps.stream().anyMatch(step -> step.kind == Kind.EVALSHA && cache.source(step.script()) != null);
    }

    /** Tells whether some EVALSHA names a script that the cache lacks. */
    public boolean namesMissing() {
        return steps.stream().anyMatch(step -> step.kind == Kind.EVALSHA && cache.source(step.script()) == null);
    }

    /** Tells whether the command holds a SCRIPT FLUSH. */
    public boolean flushes() {
        return steps.stream().anyMatch(step -> step.kind == Kind.FLUSH);
    }

    /**
     * Puts the cached texts into the command, up to its first SCRIPT FLUSH. An EVALSHA stays if an earlier step without
     * a condition has got the same text.
     */
    public Expanded expand() {
        final List<List<byte[]>> commands = new ArrayList<>(steps.size());
        final Map<String, byte[]> texts = new HashMap<>();
        final Set<String> loaded = new HashSet<>();
        boolean isFlushed = false;
        for (final Step step : steps) {
            isFlushed |= step.kind == Kind.FLUSH;
            final byte[] text = step.kind == Kind.EVALSHA && !isFlushed ? cache.source(step.script()) : null;
            if (text == null) {
                commands.add(step.words);
                continue;
            }
            final String sha = new String(step.script(), US_ASCII).toLowerCase(Locale.ROOT);
            commands.add(loaded.contains(sha) ? step.words : step.withText(text));
            texts.put(sha, text);
            if (step.start == 0) {
                loaded.add(sha);
            }
        }
        return new Expanded(transaction == null ? Command.call(commands.getFirst())
            : new Transaction(transaction.watched(), commands).command(), texts.values());
    }

    /**
     * Does to this member's cache what the command has asked of the leader's, and returns the reply for the client.
     * Texts are kept whatever the reply, since ioredis counts a script as loaded once it has sent it. SCRIPT EXISTS
     * gets this member's answer: a client that heard of the leader's copy would never send the text here.
     */
    public KvReply repeatOnCache(KvReply reply) {
        if (transaction == null) {
            return repeat(steps.getFirst(), reply);
        }
        if (reply instanceof KvReply.Many many && many.shape() == KvReply.Shape.ARRAY
            && many.items().size() == steps.size()) {
            final List<KvReply> replies = new ArrayList<>(steps.size());
            for (int i = 0; i < steps.size(); i++) {
                replies.add(repeat(steps.get(i), many.items().get(i)));
            }
            return new KvReply.Many(KvReply.Shape.ARRAY, replies);
        }
        steps.forEach(step -> repeat(step, reply));
        return reply;
    }

    private KvReply repeat(Step step, KvReply reply) {
        if (step.kind == Kind.EVAL || step.kind == Kind.LOAD) {
            cache.keep(step.kind == Kind.EVAL ? step.script() : step.words.getLast());
        } else if (step.kind == Kind.FLUSH && reply.equals(KvReply.Ok.OK)) {
            cache.clear();
        } else if (step.kind == Kind.EXISTS && reply instanceof KvReply.Many) {
            return cache.exist(step.words.subList(step.start + 2, step.words.size()));
        }
        return reply;
    }
}
