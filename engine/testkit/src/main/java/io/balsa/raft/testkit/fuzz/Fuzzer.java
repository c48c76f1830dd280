package io.balsa.raft.testkit.fuzz;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;

import org.jspecify.annotations.NullMarked;

/**
 * Feeds a parser with changed copies of valid inputs. An input is a finding when the parser throws anything but its
 * refusal, allocates out of proportion, or does not return.
 *
 * <pre>{@code
 * Fuzzer.of("orders", input -> Order.decode(input) != null).refusal(MalformedOrderException.class)
 *     .run(List.of(order.encode()), 10_000);
 * }</pre>
 *
 * <p>The inputs in the resource {@code fuzz/NAME.txt} run first. {@code -Dfuzz.seed=N} chooses other changes, and
 * {@code -Dfuzz.times=N} multiplies their number. Findings, and inputs that were refused in a new way, are written to
 * {@code target/fuzz/NAME.txt} in the format of the resource.
 *
 * <p>With {@code -Dfuzz.seconds=N} and {@code com.code-intelligence:jazzer} on the class path, Jazzer first searches
 * for that long, guided by coverage. It runs the calling JUnit test once more in a JVM of its own.
 */
@NullMarked
public final class Fuzzer {
    /** Parses one input, independently of all earlier ones. */
    @FunctionalInterface
    public interface Parser {
        /** Returns whether the input was accepted; a refusal may be thrown instead. */
        boolean parse(byte[] input) throws Exception;
    }

    /** Builds what a parser needs for one input, such as a file or a node. */
    @FunctionalInterface
    public interface Fixture {
        /** Returns the call of the parser, see {@link Parser#parse}; only its allocations are counted. */
        Callable<Boolean> prepare(byte[] input) throws Exception;
    }

    private final String name;
    private final Fixture fixture;
    private final List<byte[]> words = new ArrayList<>();
    private Predicate<Throwable> isRefusal = thrown -> false;
    private long fixedBytes = 32 << 10;
    private long bytesPerByte = 64;
    private Duration patience = Duration.ofMinutes(1);

    private Fuzzer(String name, Fixture fixture) {
        this.name = name;
        this.fixture = fixture;
    }

    /** Describes the fuzzing of a parser whose corpus has this name. */
    public static Fuzzer of(String name, Parser parser) {
        return new Fuzzer(name, input -> () -> parser.parse(input));
    }

    /** As {@link #of}, for a parser that needs preparation. */
    public static Fuzzer prepared(String name, Fixture fixture) {
        return new Fuzzer(name, fixture);
    }

    /** Allows the parser to throw this type, with a message. */
    public Fuzzer refusal(Class<? extends Exception> type) {
        return refusal(type, "");
    }

    /** Allows the parser to throw this type, with a message that contains this text. */
    public Fuzzer refusal(Class<? extends Exception> type, String text) {
        isRefusal = isRefusal
            .or(thrown -> type.isInstance(thrown) && thrown.getMessage() != null && thrown.getMessage().contains(text));
        return this;
    }

    /** Bounds the heap that the calling thread allocates for one input; by default 32 KiB and 64 for each byte. */
    public Fuzzer allocates(long fixed, long perByte) {
        fixedBytes = fixed;
        bytesPerByte = perByte;
        return this;
    }

    /** Adds words of the format, which are put into inputs whole. */
    public Fuzzer words(String... tokens) {
        Stream.of(tokens).map(token -> token.getBytes(StandardCharsets.UTF_8)).forEach(words::add);
        return this;
    }

    /** Sets the time after which one input counts as a hang; by default a minute. */
    public Fuzzer patience(Duration forOneInput) {
        patience = forOneInput;
        return this;
    }

    /**
     * Runs the samples, the corpus, and {@code count} changed copies of both.
     *
     * @param samples valid inputs, each of which the parser must accept
     * @throws AssertionError with the shortest input of each finding
     */
    public void run(List<byte[]> samples, int count) {
        if (samples.isEmpty()) {
            throw new IllegalArgumentException("fuzzer " + name + " has no samples: give it a valid input");
        }
        final long seed = Long.getLong("fuzz.seed", 1);
        final Oracle oracle = new Oracle(fixture, isRefusal, fixedBytes, bytesPerByte);
        if (JazzerTarget.isActive()) {
            JazzerTarget.offer(name, oracle);
            return;
        }
        final Map<String, byte[]> corpus = Corpus.read(name);
        final Duration time = JazzerRun.time();
        final JazzerRun.Result guided = time.isZero() ? JazzerRun.Result.NONE : new JazzerRun(name, time, patience)
            .search(Stream.concat(samples.stream(), corpus.values().stream()).toList(), words, seed);
        final Campaign campaign = new Campaign(oracle, new Mutator(seed, words));
        campaign.run(samples, corpus, guided.inputs(), count * Long.getLong("fuzz.times", 1), patience);
        final Path file = Corpus.write(name, campaign.discoveries());
        final String summary = "fuzz " + name + ", seed " + seed + ": " + campaign.summary();
        System.out.println(summary);
        if (!campaign.findings().isEmpty()) {
            final AssertionError failure = new AssertionError(summary + "; fix the parser and copy their lines from "
                + file + " to src/test/resources/fuzz");
            campaign.findings().forEach(failure::addSuppressed);
            throw failure;
        }
        guided.failure().ifPresent(why -> {
            throw new AssertionError(why);
        });
    }
}
