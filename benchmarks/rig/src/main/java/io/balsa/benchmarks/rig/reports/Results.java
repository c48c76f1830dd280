package io.balsa.benchmarks.rig.reports;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.harness.report.Spread;

/**
 * What was measured, asked for by circumstances.
 *
 * @param cells one for each figure and repeat
 */
public record Results(List<Cell> cells) {
    /** What a table or a chart is about. */
    record Topic(Layout layout, boolean forced, Cell.Kind kind, int bytes) {
        boolean covers(Cell cell) {
            return cell.is("layout", layout) && cell.is("durability", Plan.durability(forced))
                && cell.is("kind", kind.name().toLowerCase(Locale.ROOT)) && cell.is("bytes", bytes);
        }

        String title() {
            return String.format(Locale.ROOT, "%s, %d B, %s, %s", what(), bytes, durability(), layout.words());
        }

        String durability() {
            return forced ? "forced to disk on a majority" : "in the memory of a majority";
        }

        private String what() {
            return switch (kind) {
                case WRITE -> "writes";
                case READ -> "linearizable reads";
                case PING -> "PING, which the server answers by itself";
                case IDLE -> "idle, with clients that are connected and silent";
                case HEAP -> "used heap of a member after all loads and a full collection";
                case RATE -> "writes at a rate, open loop";
                case STALL -> "the longest stalls of an open loop";
                case START -> "start to the first write";
                case FAILOVER -> "kill -9 of the leader to the first new write";
            };
        }
    }

    /** Returns the results of each emulation apart, since no table, ratio or chart may mix them. */
    List<Results> byEmulation() {
        return cells.stream().map(Cell::emulated).distinct().map(this::under).toList();
    }

    Results under(String label) {
        return new Results(cells.stream().filter(cell -> cell.emulated().equals(label)).toList());
    }

    /** Returns the label of one part of {@link #byEmulation}. It is empty for real figures. */
    String label() {
        return cells.isEmpty() || cells.getFirst().emulated().isEmpty() ? ""
            : "emulated: " + cells.getFirst().emulated();
    }

    /** Returns the title of a table or chart, with any label as a second line. */
    String titled(String title) {
        return label().isEmpty() ? title : title + '\n' + label();
    }

    /** All repeats of one figure. */
    double[] values(Topic topic, Contender system, int load, String name) {
        return new Results(samples(topic, system.toString(), load)).values(any -> true, name);
    }

    List<Cell> samples(Topic topic, String system, int load) {
        return cells.stream().filter(cell -> cell.is("system", system) && cell.is("load", load) && topic.covers(cell))
            .toList();
    }

    /** Returns the empty suffix, and the {@link RowName#suffix} of each row of the system. */
    List<String> suffixes(Contender system) {
        return Stream.concat(Stream.of(""), cells.stream().map(cell -> RowName.parse(cell.values().get("system")))
            .filter(name -> name.system().equals(system.toString())).map(RowName::suffix))
            .distinct().sorted().toList();
    }

    /** One figure of all cells that pass the test and have it. */
    public double[] values(Predicate<Cell> test, String name) {
        return cells.stream().filter(test).filter(cell -> cell.values().containsKey(name))
            .mapToDouble(cell -> cell.number(name)).toArray();
    }

    /** The median of the repeats of one figure, if there are any. */
    OptionalDouble medianOf(Topic topic, Contender system, int load, String name) {
        return medianOf(values(topic, system, load, name));
    }

    /** Returns the values from the lower quartile to the upper one. */
    public static double[] middleHalf(double[] values) {
        final int quarter = values.length / 4;
        return Arrays.copyOfRange(Arrays.stream(values).sorted().toArray(), quarter, values.length - quarter);
    }

    public static OptionalDouble medianOf(double[] values) {
        return values.length == 0 ? OptionalDouble.empty() : OptionalDouble.of(Spread.of(values).median());
    }

    /**
     * The sum of what the disk (of a durable write) and the wire take by themselves, if both were measured. The disk is
     * forced as Balsa's default writer does, where that was measured.
     */
    OptionalDouble floor(Topic topic) {
        final Topic floors = new Topic(Layout.JVM, true, Cell.Kind.WRITE, topic.bytes());
        final OptionalDouble wire = medianOf(floors, Contender.UDP, 1, "p50us");
        final OptionalDouble mapped = medianOf(floors, Contender.MAPPED, 1, "p50us");
        final OptionalDouble disk = mapped.isPresent() ? mapped : medianOf(floors, Contender.FILES, 1, "p50us");
        if (wire.isEmpty() || !topic.forced() || topic.kind() == Cell.Kind.READ) {
            return wire;
        }
        return disk.isEmpty() ? disk : OptionalDouble.of(wire.getAsDouble() + disk.getAsDouble());
    }

    /** Returns the peers that have a figure in their rows with this suffix, in the order of its medians. */
    List<Contender> peersBy(Topic topic, String suffix, int load, String name) {
        final Function<Contender, OptionalDouble> median =
            peer -> medianOf(new Results(samples(topic, peer + suffix, load)).values(any -> true, name));
        return peers(topic).filter(peer -> median.apply(peer).isPresent())
            .sorted(Comparator.comparingDouble(peer -> median.apply(peer).orElseThrow())).toList();
    }

    private static Stream<Contender> peers(Topic topic) {
        return Arrays.stream(Contender.values()).filter(Contender::isPeer)
            .filter(peer -> topic.kind() != Cell.Kind.READ || peer.confirmsReads());
    }

    boolean any(Predicate<Cell> test) {
        return cells.stream().anyMatch(test);
    }
}
