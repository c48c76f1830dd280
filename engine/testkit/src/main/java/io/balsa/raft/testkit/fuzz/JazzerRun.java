package io.balsa.raft.testkit.fuzz;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.discovery.DiscoverySelectors;

/**
 * Runs Jazzer on one target, in a JVM whose other end is {@link JazzerTarget}. The folder {@code target/fuzz/NAME} has
 * its output, the {@code suspects} of this run, and the {@code inputs} that reach new code, from which the next run
 * goes on.
 *
 * <p>A suspect counts as a finding only if it fails again without Jazzer's agent. The agent allocates too, so Jazzer
 * suspects an input only above 16 times the target's bound on allocation. Below that, only the inputs that reach new
 * code are checked against the bound itself. The test also fails if Jazzer ends with an error, as when one input
 * exceeds its time in the slower, instrumented code.
 */
final class JazzerRun {
    private static final String MAIN = "com.code_intelligence.jazzer.Jazzer";
    /** For the JVM's start, the instrumentation and the test's own preparation. */
    private static final Duration START = Duration.ofMinutes(5);

    private final String name;
    private final Duration time;
    private final Duration patience;
    private final Path folder;
    private final Path inputs;
    private final Path suspects;
    private final Path log;

    /** The inputs that Jazzer has kept, and why it ended early if it did. */
    record Result(List<byte[]> inputs, Optional<String> failure) {
        static final Result NONE = new Result(List.of(), Optional.empty());
    }

    JazzerRun(String name, Duration time, Duration patience) {
        this.name = name;
        this.time = time;
        this.patience = patience;
        this.folder = Path.of("target", "fuzz", name).toAbsolutePath();
        this.inputs = folder.resolve("inputs");
        this.suspects = folder.resolve("suspects");
        this.log = folder.resolve("jazzer.log");
    }

    /** Returns the time for each target, which is zero unless {@code fuzz.seconds} sets it. */
    static Duration time() {
        final String seconds = System.getProperty("fuzz.seconds", "0");
        if (!seconds.matches("\\d{1,9}")) {
            throw new IllegalArgumentException("-Dfuzz.seconds=" + seconds + ": give whole seconds, or 0 for none");
        }
        return Duration.ofSeconds(Long.parseLong(seconds));
    }

    /** Searches from these inputs until the time is over. To be called within a JUnit test. */
    Result search(List<byte[]> starts, List<byte[]> words, long seed) {
        if (ReflectionSupport.tryToLoadClass(MAIN).toOptional().isEmpty()) {
            throw new IllegalStateException(
                "-Dfuzz.seconds needs com.code-intelligence:jazzer on the class path: add it, as -Pfuzz does");
        }
        try {
            prepare(starts);
            final Optional<String> failure = await(new ProcessBuilder(command(words, seed))
                .redirectErrorStream(true).redirectOutput(log.toFile()).start());
            final List<byte[]> kept = new ArrayList<>();
            for (final Path file : Stream.concat(list(suspects).stream(), list(inputs).stream()).toList()) {
                kept.add(Files.readAllBytes(file));
            }
            System.out.println("fuzz " + name + ", Jazzer: " + lastStatus() + ", " + list(suspects).size()
                + " suspects");
            return new Result(kept, failure.map(why -> "fuzz " + name + ": Jazzer " + why + "; see " + log));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("the fuzzer was interrupted", e);
        }
    }

    private void prepare(List<byte[]> starts) throws IOException {
        Files.createDirectories(inputs);
        for (final Path former : list(Files.createDirectories(suspects))) {
            Files.delete(former);
        }
        for (int i = 0; i < starts.size(); i++) {
            Files.write(inputs.resolve("start-" + i), starts.get(i));
        }
    }

    private List<String> command(List<byte[]> words, long seed) throws IOException {
        final Method test = callingTest();
        final String ownCode = Stream.of(test.getDeclaringClass().getPackageName().split("\\.")).limit(2)
            .filter(part -> !part.isEmpty()).map(part -> part + ".").collect(Collectors.joining()) + "**";
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(option -> !option.startsWith("-agentlib:jdwp")).forEach(command::add);
        command.addAll(List.of("-XX:+EnableDynamicAgentLoading", "-Djdk.attach.allowAttachSelf=true",
            "-D" + JazzerTarget.NAME + "=" + name, "-D" + JazzerTarget.SUSPECTS + "=" + suspects,
            "-D" + JazzerTarget.TEST + "="
                + DiscoverySelectors.selectMethod(test.getDeclaringClass(), test).toIdentifier().orElseThrow(),
            "-cp", System.getProperty("java.class.path"), MAIN, "--target_class=" + JazzerTarget.class.getName(),
            "--instrumentation_includes=" + ownCode, "--custom_hook_includes=" + ownCode,
            "--instrumentation_excludes=" + JazzerRun.class.getPackageName() + ".*", "--reproducer_path=" + folder,
            "-max_total_time=" + time.toSeconds(), "-timeout=" + Math.max(1, patience.toSeconds()),
            "-seed=" + (seed & 0xFFFF_FFFFL), "-artifact_prefix=" + suspects + "/", inputs.toString()));
        if (!words.isEmpty()) {
            final HexFormat escaped = HexFormat.of().withPrefix("\\x");
            command.add("-dict=" + Files.write(folder.resolve("words.dict"), words.stream()
                .filter(word -> word.length > 0).map(word -> '"' + escaped.formatHex(word) + '"').toList()));
        }
        return command;
    }

    private Method callingTest() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE).walk(frames -> frames
            .flatMap(frame -> Stream.of(frame.getDeclaringClass().getDeclaredMethods())
                .filter(method -> method.getName().equals(frame.getMethodName())))
            .filter(method -> AnnotationSupport.isAnnotated(method, Testable.class)).findFirst())
            .orElseThrow(() -> new IllegalStateException(
                "fuzzer " + name + " runs outside a JUnit test, which Jazzer needs: call it on the thread of one"));
    }

    private Optional<String> await(Process jazzer) throws InterruptedException {
        try {
            final long limit = time.plus(patience).plus(START).toSeconds();
            if (!jazzer.waitFor(limit, TimeUnit.SECONDS)) {
                return Optional.of("has not ended within " + limit + " s");
            }
            return jazzer.exitValue() == 0 ? Optional.empty() : Optional.of("ended with status " + jazzer.exitValue());
        } finally {
            jazzer.destroyForcibly();
        }
    }

    /** Returns libFuzzer's last line of figures: the inputs that it ran, and the edges that they covered. */
    private String lastStatus() throws IOException {
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            return lines.filter(line -> line.matches("#\\d+\\s.*cov: .*")).reduce((earlier, later) -> later)
                .map(line -> line.replaceAll("#(\\d+)\\s.*cov: (\\d+).*", "$1 inputs, $2 edges")).orElse("no inputs");
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
