package io.balsa.benchmarks.rig;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Holds the options of {@link Overload} or {@link ManyStreams}. The package page describes them. */
final class OverloadPlan {
    private static final String OF_OVERLOAD = "--ways submit,stream,query --keys no,yes --times 2,10 --rounds 3"
        + " --call-us 1000 --timeout 1 --seconds 1.5 --warmup 2 --recovery-cap 8 --outstanding 64 --clients 4";
    private static final String OF_STREAMS =
        "--streams 8,2560 --keys no,yes --commands 30720 --rounds 3 --call-us 0 --timeout 10 --warmup 2 --clients 40";
    private static final int MOST = 1_000_000;
    private static final int MOST_CLIENTS = 250;

    final List<Way> ways;
    final List<Boolean> keys;
    final List<Double> times;
    final List<Integer> streams;
    final int rounds;
    final int commands;
    final int outstanding;
    final int clients;
    final long callNs;
    final Duration timeout;
    final Duration window;
    final Duration warmUp;
    final Duration recoveryCap;

    private final Map<String, String> values = new LinkedHashMap<>();

    private OverloadPlan(String defaults, List<String> args) {
        final Map<String, String> known = pairs(List.of(defaults.split(" ", -1)));
        values.putAll(pairs(List.of((OF_OVERLOAD + " " + OF_STREAMS).split(" ", -1))));
        values.putAll(known);
        pairs(args).forEach((name, value) -> {
            if (!known.containsKey(name)) {
                throw new IllegalArgumentException(name + " is no option; the options and defaults are " + defaults);
            }
            values.put(name, value);
        });
        ways = list("--ways", word -> oneOf("--ways", word, List.of(Way.values())));
        keys = list("--keys", word -> oneOf("--keys", word, List.of("no", "yes")).equals("yes"));
        times = list("--times", word -> number("--times", word, 0.01, 1000));
        streams = list("--streams", word -> count("--streams", word, 1, MOST));
        rounds = count("--rounds", values.get("--rounds"), 1, MOST);
        commands = count("--commands", values.get("--commands"), 1, MOST);
        outstanding = count("--outstanding", values.get("--outstanding"), 1, MOST);
        clients = count("--clients", values.get("--clients"), 1, MOST_CLIENTS);
        callNs = 1000L * count("--call-us", values.get("--call-us"), 0, MOST);
        timeout = seconds("--timeout");
        window = seconds("--seconds");
        warmUp = seconds("--warmup");
        recoveryCap = seconds("--recovery-cap");
    }

    /** Parses the options of {@code rig overload}, or throws an {@link IllegalArgumentException} of one line. */
    static OverloadPlan ofOverload(List<String> args) {
        return new OverloadPlan(OF_OVERLOAD, args);
    }

    /** Parses those of {@code rig streams} in the same way. */
    static OverloadPlan ofStreams(List<String> args) {
        return new OverloadPlan(OF_STREAMS, args);
    }

    /** Returns the plan of a command line, or ends the program with status 2. */
    static OverloadPlan orExit(Function<List<String>, OverloadPlan> parser, String[] args) {
        try {
            return parser.apply(List.of(args));
        } catch (IllegalArgumentException e) {
            System.err.println("rig: " + e.getMessage());
            System.exit(2);
            throw e;
        }
    }

    /** An option at the end gets the empty value, which none accepts. */
    private static Map<String, String> pairs(List<String> words) {
        final Map<String, String> pairs = new LinkedHashMap<>();
        for (int i = 0; i < words.size(); i += 2) {
            pairs.put(words.get(i), i + 1 < words.size() ? words.get(i + 1) : "");
        }
        return pairs;
    }

    private <T> List<T> list(String name, Function<String, T> item) {
        return Stream.of(values.get(name).split(",", -1)).map(item).distinct().toList();
    }

    private Duration seconds(String name) {
        return Duration.ofNanos(Math.round(1e9 * number(name, values.get(name), 0.01, 3600)));
    }

    private static <T> T oneOf(String name, String word, List<T> all) {
        return all.stream().filter(one -> one.toString().equals(word)).findFirst()
            .orElseThrow(() -> new IllegalArgumentException(name + " takes "
                + all.stream().map(Object::toString).collect(Collectors.joining(", ")) + ", not '" + word + "'"));
    }

    private static int count(String name, String word, int least, int most) {
        if (!word.matches("\\d{1,9}") || Integer.parseInt(word) < least || Integer.parseInt(word) > most) {
            throw new IllegalArgumentException(name + " takes " + least + " to " + most + ", not '" + word + "'");
        }
        return Integer.parseInt(word);
    }

    private static double number(String name, String word, double least, int most) {
        if (!word.matches("\\d*\\.?\\d+") || Double.parseDouble(word) < least || Double.parseDouble(word) > most) {
            throw new IllegalArgumentException(name + " takes " + least + " to " + most + ", not '" + word + "'");
        }
        return Double.parseDouble(word);
    }
}
