package io.balsa.benchmarks.hosts;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes what the network does to the packets that a host sends.
 *
 * @param name           the text that it was parsed from
 * @param bytesPerSecond the rate of each host, IP headers included
 * @param roundTripNs    the delay there and back, with empty queues
 * @param loss           the fraction of packets that is lost in each direction
 * @param queueBytes     how much may wait for the rate; more is dropped
 */
public record Link(String name, long bytesPerSecond, long roundTripNs, double loss, long queueBytes) {
    /** The links that have a name. */
    public static final List<String> NAMES = List.of("lan", "zones", "regions20", "regions80", "narrow", "lossy");

    private static final Pattern AMOUNT = Pattern.compile("([0-9]{1,6}(?:\\.[0-9]+)?)(mbit|ms|%|kib)");
    private static final int SHORTEST_DEFAULT_QUEUE = 64 << 10;
    private static final double SHORTEST_DEFAULT_QUEUE_MS = 2;

    /**
     * Parses names and amounts joined by plus signs, such as {@code narrow+1%} or {@code 100mbit+20ms+256kib}. Later
     * parts override earlier ones. The defaults are 1 Gbit/s and a queue of one round trip, at least 2 ms and 64 KiB.
     *
     * @throws IllegalArgumentException if a part is unknown or out of range
     */
    public static Link parse(String text) {
        final Map<String, Double> amounts = new HashMap<>(Map.of("mbit", 1000.0, "ms", 0.0, "%", 0.0));
        for (String part : text.toLowerCase(Locale.ROOT).split("\\+", -1)) {
            amounts.putAll(amounts(part));
        }
        final double rate = amounts.get("mbit") * 1e6 / Byte.SIZE;
        final double ms = amounts.get("ms");
        if (amounts.get("mbit") < 1 || amounts.get("%") > 100 || amounts.getOrDefault("kib", 2.0) < 2) {
            throw new IllegalArgumentException("the link " + text + " needs at least 1mbit and 2kib, and at most 100%");
        }
        final double queue = amounts.containsKey("kib") ? amounts.get("kib") * 1024
            : Math.max(SHORTEST_DEFAULT_QUEUE, rate * Math.max(ms, SHORTEST_DEFAULT_QUEUE_MS) / 1e3);
        return new Link(text, Math.round(rate), Math.round(ms * 1e6), amounts.get("%") / 100, Math.round(queue));
    }

    private static Map<String, Double> amounts(String part) {
        final Matcher amount = AMOUNT.matcher(part);
        if (amount.matches()) {
            return Map.of(amount.group(2), Double.valueOf(amount.group(1)));
        }
        return switch (part) {
            case "lan" -> Map.of("ms", 0.0);
            case "zones" -> Map.of("ms", 2.0);
            case "regions20" -> Map.of("ms", 20.0);
            case "regions80" -> Map.of("ms", 80.0);
            case "narrow" -> Map.of("mbit", 10.0, "ms", 20.0);
            case "lossy" -> Map.of("ms", 2.0, "%", 1.0);
            default -> throw new IllegalArgumentException("no link \"" + part + "\"; there are "
                + String.join(", ", NAMES) + ", and amounts such as 100mbit+20ms+1%+256kib");
        };
    }

    /** Returns the name and all amounts, for a reader. */
    public String describe() {
        return String.format(Locale.ROOT, "%s: %,.0f Mbit/s, round trip %.1f ms, loss %.2f %%, queue %,d KiB", name,
            bytesPerSecond * Byte.SIZE / 1e6, roundTripNs / 1e6, 100 * loss, queueBytes >> 10);
    }
}
