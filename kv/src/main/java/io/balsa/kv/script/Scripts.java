package io.balsa.kv.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

import io.balsa.kv.command.CommandException;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.script.lua.Budget;
import io.balsa.kv.script.lua.LuaException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Answers EVAL, EVALSHA, their read-only forms and SCRIPT. A node has one instance, which any thread may call. */
@NullMarked
public final class Scripts {
    private static final long STEPS = 10_000_000;
    /** Steps differ in cost; this bounds a run of the costliest ones. */
    private static final long RUN_SECONDS = 10;
    private static final long RUN_BYTES = 64 << 20;
    private static final long TREE_BYTES = 4 << 20;
    private static final long CACHE_BYTES = 16 << 20;
    /** A small heap lowers the bounds of a run and of the cache to this part of it. */
    private static final int HEAP_PARTS = 16;
    private static final int MAX_QUOTE_LENGTH = 128;
    private static final List<String> HELP = List.of("SCRIPT <subcommand> [<arg> ...]. Subcommands are:",
        "EXISTS <sha1> [<sha1> ...]", "    Tell which scripts this node has in its cache.",
        "FLUSH [ASYNC|SYNC]", "    Empty the caches of this node and the leader.",
        "LOAD <script>", "    Put a script into the caches of this node and the leader, and return its SHA-1.");

    private final long steps;
    private final long runBytes;
    private final ScriptCache cache;
    private final LongSupplier seeds;
    private final LongSupplier clockNs;
    /** Lets one connection compile at a time, since each may take {@code TREE_BYTES}. */
    private final ReentrantLock compiling = new ReentrantLock();

    public Scripts() {
        this(STEPS, withinHeap(RUN_BYTES), withinHeap(CACHE_BYTES), () -> ThreadLocalRandom.current().nextLong(),
            System::nanoTime);
    }

    Scripts(long steps, long runBytes, long cacheBytes, LongSupplier seeds, LongSupplier clockNs) {
        this.steps = steps;
        this.runBytes = runBytes;
        this.seeds = seeds;
        this.clockNs = clockNs;
        cache = new ScriptCache(cacheBytes);
    }

    private static long withinHeap(long bytes) {
        return Math.min(bytes, Runtime.getRuntime().maxMemory() / HEAP_PARTS);
    }

    /**
     * Returns the reply to a request. After a reply that is an error, the script's earlier writes stand.
     *
     * @param words the whole request, name first
     * @throws CommandException if the script exceeds a bound; the caller discards its writes
     */
    public KvReply execute(List<byte[]> words, ScriptHost host) {
        final String name = lowerCase(words.getFirst());
        try {
            return switch (name) {
                case "eval", "eval_ro", "evalsha", "evalsha_ro" -> evaluate(name, words, host);
                case "script" -> words.size() < 2 ? wrongArity(name) : subcommand(words.subList(1, words.size()));
                default -> throw new IllegalArgumentException("not a script command: " + name);
            };
        } catch (LuaException invalid) {
            return ReplyBuilder.failure("ERR " + invalid.value());
        } catch (StackOverflowError overflow) { // with a small -Xss, the stack ends before the bound on depth
            throw Budget.exceeded("the thread's stack");
        }
    }

    /** Returns the text of a cached script, which the caller must leave unchanged, or null. It counts as a use. */
    public byte @Nullable [] source(byte[] sha) {
        final Script script = cache.find(lowerCase(sha));
        return script == null ? null : script.source();
    }

    /** Tells whether the script with this text is cached. It counts as a use. */
    public boolean has(byte[] source) {
        return cache.find(Script.sha1(source)) != null;
    }

    /** Caches a script that was sent to another node, if it compiles. The call may block. */
    public void keep(byte[] source) {
        if (has(source)) {
            return;
        }
        compiling.lock();
        try {
            load(source);
        } catch (LuaException | CommandException | StackOverflowError invalid) {
            // the client gets this error from the leader
        } finally {
            compiling.unlock();
        }
    }

    /** Returns the reply to SCRIPT EXISTS. */
    public KvReply exist(List<byte[]> shas) {
        return new KvReply.Many(KvReply.Shape.ARRAY, shas.stream().map(this::exists).toList());
    }

    /** Empties the cache. */
    public void clear() {
        cache.clear();
    }

    private KvReply evaluate(String name, List<byte[]> words, ScriptHost host) {
        if (words.size() < 3) {
            return wrongArity(name);
        }
        if (!Decimal.isNumber(words.get(2))) {
            return KvReply.Failure.error("value is not an integer or out of range");
        }
        final long keys = Decimal.parse(words.get(2));
        if (keys < 0 || keys > words.size() - 3) {
            return KvReply.Failure.error(
                "Number of keys can't be " + (keys < 0 ? "negative" : "greater than number of args"));
        }
        final Script script = name.startsWith("evalsha") ? cache.find(lowerCase(words.get(1))) : load(words.get(1));
        if (script == null) {
            return ReplyBuilder.failure("NOSCRIPT No matching script. Please use EVAL.");
        }
        final int firstArgument = 3 + (int) keys;
        return script.run(words.subList(3, firstArgument), words.subList(firstArgument, words.size()), host,
            budgetOfRun(), seeds.getAsLong());
    }

    @SuppressWarnings("ThreadPriorityCheck") // a virtual thread is never preempted
    private Budget budgetOfRun() {
        final long startNs = clockNs.getAsLong();
        return new Budget(steps, runBytes, () -> {
            Thread.yield(); // other virtual threads may wait for this carrier
            if (clockNs.getAsLong() - startNs > TimeUnit.SECONDS.toNanos(RUN_SECONDS)) {
                throw Budget.exceeded(RUN_SECONDS + " seconds");
            }
        });
    }

    private Script load(byte[] source) {
        final Script cached = cache.find(Script.sha1(source));
        if (cached != null) {
            return cached;
        }
        final Script script = Script.compile(source, new Budget(steps, Math.min(runBytes, TREE_BYTES)));
        cache.add(script);
        return script;
    }

    private KvReply subcommand(List<byte[]> words) {
        final List<byte[]> arguments = words.subList(1, words.size());
        return switch (lowerCase(words.getFirst())) {
            case "load" -> arguments.size() != 1 ? wrongArity("script|load")
                : new KvReply.Bulk(load(arguments.getFirst()).sha().getBytes(ISO_8859_1));
            case "exists" -> arguments.isEmpty() ? wrongArity("script|exists") : exist(arguments);
            case "flush" -> flush(arguments);
            case "kill" -> ReplyBuilder.failure("NOTBUSY No scripts in execution right now.");
            case "help" -> KvReply.Many.array(HELP.stream().map(KvReply.Text::new).toArray(KvReply[]::new));
            default -> ReplyBuilder.failure("ERR unknown subcommand '" + cut(words.getFirst()) + "'. Try SCRIPT HELP.");
        };
    }

    private KvReply exists(byte[] sha) {
        return cache.find(lowerCase(sha)) == null ? KvReply.Int.ZERO : KvReply.Int.ONE;
    }

    /** Tells whether SCRIPT FLUSH takes these words. */
    public static boolean areFlushOptions(List<byte[]> options) {
        return options.size() <= 1 && options.stream().allMatch(option -> lowerCase(option).matches("a?sync"));
    }

    private KvReply flush(List<byte[]> options) {
        if (!areFlushOptions(options)) {
            return KvReply.Failure.error("SCRIPT FLUSH only support SYNC|ASYNC option");
        }
        cache.clear();
        return KvReply.Ok.OK;
    }

    private static KvReply wrongArity(String name) {
        return KvReply.Failure.error("wrong number of arguments for '" + name + "' command");
    }

    private static String lowerCase(byte[] word) {
        return cut(word).toLowerCase(Locale.ROOT);
    }

    private static String cut(byte[] word) {
        return new String(word, 0, Math.min(word.length, MAX_QUOTE_LENGTH), ISO_8859_1);
    }
}
