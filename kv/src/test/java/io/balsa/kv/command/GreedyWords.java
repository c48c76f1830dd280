package io.balsa.kv.command;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

import com.sun.management.ThreadMXBean;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.ValueType;

/**
 * Finds for every command of the table the arguments with which it takes the most memory. It draws the forms of
 * {@link RandomWords} with extreme words, and measures what each allocates on a small value.
 */
public final class GreedyWords {
    /** Stands in a list at every eighth place, and once in any other collection. */
    public static final String FREQUENT = "x";

    private static final String KEY = "<key>";
    private static final String HALF = "<half>";
    /** Short enough to be packed, and long enough to fill a store soon. */
    private static final String PADDING = "p".repeat(50);
    private static final int DRAWS = 40_000;
    private static final int CANDIDATES = 48;
    private static final int MODEL_SIZE = 400;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private final Random random = new Random(1);
    private final Map<String, Set<List<String>>> candidates = new HashMap<>();

    public GreedyWords() {
        final RandomWords source = new RandomWords(random, this::extreme);
        for (int i = 0; i < DRAWS; i++) {
            final List<String> words = source.next();
            final Set<List<String>> known = candidates.computeIfAbsent(words.getFirst(), name -> new LinkedHashSet<>());
            if (known.size() < CANDIDATES) {
                known.add(words);
            }
        }
    }

    private String extreme(String kind) {
        return switch (kind) {
            case "key", "string", "hash", "set", "zset", "list", "stream", "LEX", "TIMED" -> KEY;
            case "name" -> FREQUENT;
            case "count" -> any("0", HALF, HALF + "0");
            case "index" -> any("0", "0", "-1", HALF, "-" + HALF, HALF + "0");
            case "bound" -> any("-inf", "+inf", HALF);
            case "edge" -> any("-", "+");
            case "pattern" -> "*";
            case "id", "after" -> any("0", HALF);
            default -> kind;
        };
    }

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /** Returns the command that adds so many elements to a key; for strings, so many keys that begin with it. */
    public static List<String> filling(ValueType type, String key, int first, int count) {
        final List<String> words = new ArrayList<>(switch (type) {
            case STRING -> List.of("MSET");
            case LIST -> List.of("RPUSH", key);
            case SET -> List.of("SADD", key);
            case HASH -> List.of("HSET", key);
            case ZSET -> List.of("ZADD", key);
            case STREAM -> List.of("EVAL",
                "for i = 1, #ARGV do redis.call('XADD', KEYS[1], ARGV[i], 'f', '" + PADDING + PADDING + "') end", "1",
                key);
        });
        for (int i = first; i < first + count; i++) {
            final String name = i == 0 ? FREQUENT : Integer.toString(100_000_000 + i);
            words.addAll(switch (type) {
                case STRING -> List.of(i == 0 ? key : key + name, name);
                case LIST -> List.of(i % 8 == 0 ? FREQUENT : name + PADDING);
                case SET -> List.of(name);
                case HASH -> List.of(name, name);
                case ZSET -> List.of(Integer.toString(i), name);
                case STREAM -> List.of(Integer.toString(i + 1));
            });
        }
        return words;
    }

    /** Returns the greediest form of every command that takes keys of a type, to be completed by {@link #on}. */
    public List<List<String>> formsFor(ValueType type) {
        final PlainKeyspace model = new PlainKeyspace();
        if (type == ValueType.STREAM) {
            for (int id = 1; id <= MODEL_SIZE; id++) {
                model.run("XADD k " + id + " f v");
            }
        } else {
            model.run(filling(type, "k", 0, MODEL_SIZE));
        }
        final List<List<String>> forms = new ArrayList<>();
        for (final CommandSpec spec : CommandTable.all()) {
            if (!candidates.containsKey(spec.name())) {
                throw new AssertionError("RandomWords has no form of " + spec.name());
            }
            final Map<List<String>, Long> costs = new HashMap<>();
            candidates.get(spec.name()).forEach(form -> costs.put(form, allocated(model, on(form, "k", MODEL_SIZE))));
            candidates.get(spec.name()).stream().filter(form -> costs.get(form) >= 0)
                .max(Comparator.comparing(costs::get)).ifPresent(forms::add);
        }
        return forms;
    }

    /** Returns all forms of a command that were drawn. */
    public Set<List<String>> formsOf(String name) {
        return candidates.get(name);
    }

    /** Returns -1 for a command of another type, and 0 for one that fails otherwise. */
    private static long allocated(PlainKeyspace model, List<String> words) {
        if (model.copy().run(words) instanceof KvReply.Failure why) {
            return why.code() == KvReply.Code.WRONGTYPE ? -1 : 0;
        }
        // The JVM allocates on this thread too, once, when it links or specialises a call.
        final long first = allocatedOnce(model, words);
        return Math.min(first, allocatedOnce(model, words));
    }

    private static long allocatedOnce(PlainKeyspace model, List<String> words) {
        final PlainKeyspace keys = model.copy();
        final long before = THREADS.getCurrentThreadAllocatedBytes();
        keys.run(words);
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    /** Returns a form for a key of so many elements. */
    public static List<String> on(List<String> form, String key, int size) {
        return form.stream().map(word -> word.replace(KEY, key).replace(HALF, Integer.toString(size / 2))).toList();
    }
}
