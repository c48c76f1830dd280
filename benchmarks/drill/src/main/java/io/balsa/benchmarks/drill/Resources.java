package io.balsa.benchmarks.drill;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/** Collects what each node uses under steady load, and judges whether that stays flat. */
final class Resources {
    /** A shorter run is still warming up, and holds too few cycles of the log. */
    static final long SHORTEST_JUDGED_NS = TimeUnit.MINUTES.toNanos(15);

    private static final double MIB = 1 << 20;
    private static final List<Kind> PROBED = List.of(Kind.HEAP, Kind.NATIVE, Kind.DESCRIPTORS, Kind.THREADS);
    private static final String PROBE_JAR = "probe.jar";

    private final Map<Kind, Map<String, List<Sample>>> samples = new TreeMap<>();

    /** Names a resource. */
    enum Kind {
        HEAP("heap after collection, MiB", MIB, 1),
        NATIVE("native memory, MiB", MIB, 8),
        DESCRIPTORS("descriptors", 1, 2),
        THREADS("threads", 1, 2),
        DISK("disk, MiB", MIB, 8);

        final String title;
        final double unit;
        /** Growth up to this is noise. */
        final double slack;

        Kind(String title, double unit, double slack) {
            this.title = title;
            this.unit = unit;
            this.slack = slack;
        }
    }

    record Sample(long ns, double value) {
    }

    /** Compares the last third of a run with the middle one; the first is for warming up. */
    record Trend(Kind kind, String node, DoubleSummaryStatistics middle, DoubleSummaryStatistics last) {
        /** A leak lifts both the troughs and the peaks; a sawtooth or a burst moves at most one of them far. */
        double growth() {
            return Math.min(last.getMin() - middle.getMin(), last.getMax() - middle.getMax());
        }

        boolean isFlat() {
            return growth() <= kind.slack;
        }
    }

    /** Writes the agent into {@code work}, and returns the options that load it into a JVM one folder below. */
    static List<String> probeOptions(Path work, Duration interval) throws IOException {
        final Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", Probe.class.getName());
        final String entry = Probe.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(work.resolve(PROBE_JAR)), manifest);
             InputStream code = Probe.class.getResourceAsStream("/" + entry)) {
            jar.putNextEntry(new JarEntry(entry));
            code.transferTo(jar);
        }
        // The path is relative, since the launcher splits its options at spaces.
        return List.of("-Xms128m", "-Xmx128m", "-XX:+AlwaysPreTouch",
            "-javaagent:../" + PROBE_JAR + "=" + interval.toMillis());
    }

    /** Takes the newest line of the node's probe, and measures its directory. */
    void sample(Node node, long nowNs) throws IOException {
        final String text = Files.readString(node.place().home().resolve(Probe.FILE));
        final String[] numbers = text.substring(0, text.lastIndexOf('\n')).lines().toList().getLast().split(" ", -1);
        for (int i = 0; i < numbers.length; i++) {
            if (!numbers[i].equals("-1")) {
                add(PROBED.get(i), node.toString(), nowNs, Long.parseLong(numbers[i]));
            }
        }
        add(Kind.DISK, node.toString(), nowNs, size(node.place().data().toFile()));
    }

    /** A file that vanishes meanwhile counts as empty. */
    private static long size(File file) {
        final File[] children = file.listFiles();
        return children == null ? file.length() : Stream.of(children).mapToLong(Resources::size).sum();
    }

    void add(Kind kind, String node, long ns, long amount) {
        samples.computeIfAbsent(kind, any -> new TreeMap<>()).computeIfAbsent(node, any -> new ArrayList<>())
            .add(new Sample(ns, amount / kind.unit));
    }

    Map<Kind, Map<String, List<Sample>>> samples() {
        return samples;
    }

    List<Trend> trends() {
        final List<Trend> trends = new ArrayList<>();
        samples.forEach((kind, nodes) -> nodes.forEach((node, all) -> {
            final int third = all.size() / 3;
            if (third > 0) {
                trends.add(new Trend(kind, node, range(all.subList(all.size() - 2 * third, all.size() - third)),
                    range(all.subList(all.size() - third, all.size()))));
            }
        }));
        return trends;
    }

    private static DoubleSummaryStatistics range(List<Sample> part) {
        return part.stream().mapToDouble(Sample::value).summaryStatistics();
    }
}
