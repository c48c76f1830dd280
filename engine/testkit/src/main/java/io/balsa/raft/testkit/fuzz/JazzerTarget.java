package io.balsa.raft.testkit.fuzz;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/**
 * Gives Jazzer a target of {@link Fuzzer}. The test that describes the target runs up to {@link Fuzzer#run} and waits
 * there, so its fixtures stay open while Jazzer calls the parser. Public only because Jazzer calls it.
 */
public final class JazzerTarget {
    /** The properties that name the target, its test, and the folder for inputs that fail. */
    static final String NAME = "fuzz.jazzer.name";
    static final String TEST = "fuzz.jazzer.test";
    static final String SUSPECTS = "fuzz.jazzer.suspects";

    private static final Duration CLEAN_UP = Duration.ofSeconds(30);
    /** The agent's hooks allocate too, and their false alarms would take the place of a true one. */
    private static final int ALLOCATION_SLACK = 16;
    private static final CompletableFuture<Oracle> ORACLE = new CompletableFuture<>();
    private static final CompletableFuture<Void> END = new CompletableFuture<>();
    private static final Thread TEST_THREAD =
        Thread.ofPlatform().name("test").daemon().unstarted(JazzerTarget::runTest);
    /** The length of the shortest input of each finding. */
    private static final Map<String, Integer> SHORTEST = new HashMap<>();

    private JazzerTarget() {
    }

    /** Returns whether this JVM is one that {@link JazzerRun} has started. */
    static boolean isActive() {
        return System.getProperty(NAME) != null;
    }

    /** Hands over a target and waits for the end of the search, if it is the wanted one. */
    static void offer(String name, Oracle oracle) {
        if (name.equals(System.getProperty(NAME)) && ORACLE.complete(new Oracle(oracle.fixture(), oracle.isRefusal(),
            oracle.fixedBytes() * ALLOCATION_SLACK, oracle.bytesPerByte() * ALLOCATION_SLACK))) {
            END.join();
        }
    }

    /** Starts the test, and waits until it has reached the target. */
    public static void fuzzerInitialize() {
        TEST_THREAD.start();
        ORACLE.join();
        Thread.ofPlatform().name("parent-watch").daemon().start(JazzerTarget::endWithParent);
    }

    /** Judges one input. A finding is written to a file instead of thrown, so that the search goes on. */
    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        if (ORACLE.join().judge(input) instanceof Oracle.Finding finding
            && input.length < SHORTEST.getOrDefault(finding.place(), Integer.MAX_VALUE)) {
            if (SHORTEST.put(finding.place(), input.length) == null) {
                finding.cause().printStackTrace();
            }
            Files.write(Path.of(System.getProperty(SUSPECTS), finding.place().replaceAll("[^\\w.-]", "_")), input);
        }
    }

    /** Lets the test end, so that it deletes its files. */
    public static void fuzzerTearDown() throws InterruptedException {
        END.complete(null);
        TEST_THREAD.join(CLEAN_UP);
    }

    private static void runTest() {
        try {
            final SummaryGeneratingListener listener = new SummaryGeneratingListener();
            LauncherFactory.create().execute(LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.parse(System.getProperty(TEST)).orElseThrow())
                .configurationParameter("junit.jupiter.execution.timeout.mode", "disabled").build(), listener);
            listener.getSummary().printFailuresTo(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
        } finally {
            ORACLE.completeExceptionally(new IllegalStateException(System.getProperty(TEST)
                + " has ended before it ran the fuzzer " + System.getProperty(NAME) + ": let it pass on its own"));
        }
    }

    /** A search may last for hours, and must not outlive a build that was killed. */
    private static void endWithParent() {
        ProcessHandle.current().parent().ifPresent(parent -> {
            parent.onExit().join();
            Runtime.getRuntime().halt(1);
        });
    }
}
