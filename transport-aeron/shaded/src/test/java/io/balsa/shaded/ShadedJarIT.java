package io.balsa.shaded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Child;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.harness.OwnThread;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the packaged jar beside the Aeron that {@code -Down.aeron.version} names. */
@OwnThread
class ShadedJarIT {
    private static final String SHADED = System.getProperty("shaded.jar");
    private static final String PLAIN = jarOf(RequestLink.class);
    private static final String OWN_AERON = System.getProperty("own.aeron.folder") + "/*";
    private static final String OWN_VERSION = System.getProperty("own.aeron.version");
    /** A firewall sees an offloaded run as one packet, which is longer than the MTU. */
    private static final String COUNT_RUNS = """
        nft add table ip runs
        for hook in input output; do
          nft add chain ip runs $hook "{ type filter hook $hook priority 0; }"
          nft add rule ip runs $hook udp dport 7000-7003 meta length gt 1500 counter
        done
        """;

    private final List<Child> children = new ArrayList<>();
    @TempDir
    private Path dir;

    @AfterEach
    void endProcesses() {
        children.forEach(Child::close);
    }

    @Test
    void theJarHidesNoFileOfAnApplicationAndCarriesAeronsLicence() throws IOException {
        try (JarFile jar = new JarFile(SHADED)) {
            assertEquals(List.of("META-INF/LICENSE", "META-INF/MANIFEST.MF", "META-INF/NOTICE"),
                jar.stream().map(JarEntry::getName)
                    .filter(name -> !name.matches(".*/|io/balsa/aeron/.*|META-INF/maven/io.balsa/.*")).sorted()
                    .toList());
            assertTrue(textOf(jar, "META-INF/LICENSE").contains("Apache License"));
            assertTrue(textOf(jar, "META-INF/NOTICE").contains("Aeron " + balsasAeron()));
            assertEquals("io.balsa.aeron", jar.getManifest().getMainAttributes().getValue("Automatic-Module-Name"));
        }
    }

    @Test
    @Tag("system")
    void theJarNeedsNoOtherAeronAndIgnoresPropertiesThatNameItsClasses() throws Exception {
        java(Client.class, SHADED).variable("JDK_JAVA_OPTIONS", String.join(" ",
            "-Daeron.CongestionControl.supplier=io.aeron.driver.ext.CubicCongestionControlSupplier",
            "-Daeron.SendChannelEndpoint.supplier=io.aeron.driver.ext.DebugSendChannelEndpointSupplier",
            "-Daeron.ReceiveChannelEndpoint.supplier=io.aeron.driver.ext.DebugReceiveChannelEndpointSupplier",
            "-Daeron.unicast.FlowControl.supplier=io.aeron.driver.DefaultUnicastFlowControlSupplier",
            "-Daeron.multicast.FlowControl.supplier=io.aeron.driver.MinMulticastFlowControlSupplier",
            "-Daeron.driver.termination.validator=io.aeron.driver.DefaultAllowTerminationValidator")).run().expect(0);
    }

    @Test
    @Tag("system")
    void withBothArtifactsAStartWorksOrSaysWhatToExclude() throws Exception {
        java(Client.class, OWN_AERON, SHADED, PLAIN).run().expect(0);
        final String output = java(Client.class, OWN_AERON, PLAIN, SHADED).run().expect(1).output();
        assertTrue(output.contains("TransportException: the class path has transport-aeron before"
            + " transport-aeron-shaded; exclude io.balsa:transport-aeron from each dependency"), output);
    }

    @Test
    @Tag("system")
    void shadedAndPlainHostsFormOneGroupWithKeysAndOffload() throws Exception {
        assumeTrue(Launch.of("unshare", "--net", "sh", "-ec", COUNT_RUNS + "ip link add type veth").succeeds(),
            "needs ip, nft, and the right to make network namespaces");
        final Child shadedHost = namespace();
        final Child plainHost = namespace();
        run(shadedHost, COUNT_RUNS + "ip link add wire up type veth peer name wire netns " + plainHost.pid()
            + "; ip addr add 10.0.0.1/24 dev wire");
        run(plainHost, "ip link set wire up; ip addr add 10.0.0.2/24 dev wire");
        ClusterKey.generate().write(dir.resolve("cluster.key"));
        ClientKey.generate().write(dir.resolve("client.key"));

        final List<Child> both = List.of(
            start(shadedHost, java(Application.class, OWN_AERON, SHADED).with("10.0.0.1", "10.0.0.2")),
            start(plainHost, java(Application.class, Jvm.CLASS_PATH).with("10.0.0.2", "10.0.0.1")));
        assertEquals(List.of("started", "started"), step(both));
        assertEquals(List.of("submitted", "submitted"), step(both));
        final int sum = 2 * Application.COMMANDS * Application.LENGTH;
        assertEquals(List.of("[" + sum + "]", "[" + sum + ", " + sum + "]"), step(both));
        assertEquals(List.of(OWN_VERSION, balsasAeron()), step(both));

        final String runs = run(shadedHost, "nft list table ip runs");
        assertEquals(2, runs.lines().filter(line -> line.matches(".*counter packets [1-9].*")).count(), runs);
    }

    /** Returns the next line of each application, and then lets all go on. */
    private static List<String> step(List<Child> applications) throws IOException {
        final List<String> lines = new ArrayList<>();
        for (final Child application : applications) {
            lines.add(application.output().readLine());
            assertFalse(lines.contains(null), "an application has ended; its stderr says why");
        }
        for (final Child application : applications) {
            application.send("");
        }
        return lines;
    }

    /** Describes a JVM that has {@code jars} in place of this one's transport and Aeron. */
    private Launch java(Class<?> main, String... jars) {
        final List<String> replaced = List.of(PLAIN, jarOf(Aeron.class), jarOf(MediaDriver.class));
        final String classPath = Stream.concat(Stream.of(jars), Stream.of(Jvm.CLASS_PATH.split(File.pathSeparator))
            .filter(jar -> !replaced.contains(jar))).collect(Collectors.joining(File.pathSeparator));
        return Launch.of(Jvm.withFlags(main, "-Xmx256m", "-Dbalsa.warmUp=false").words().stream()
            .map(word -> word.equals(Jvm.CLASS_PATH) ? classPath : word).toList()).with(dir);
    }

    /** Returns a process that holds a new network namespace. */
    private Child namespace() throws IOException {
        children.add(Launch.of("unshare", "--net", "sh", "-ec", "ip link set lo up; echo made; exec cat").start());
        assertEquals("made", children.getLast().output().readLine());
        return children.getLast();
    }

    private Child start(Child namespace, Launch program) throws IOException {
        children.add(in(namespace).with(program.words()).errorsTo(Redirect.INHERIT).start());
        return children.getLast();
    }

    private static String run(Child namespace, String script) throws Exception {
        return in(namespace).with("sh", "-ec", script).run().expect(0).output();
    }

    private static Launch in(Child namespace) {
        return Launch.of("nsenter", "--net", "--target", namespace.pid());
    }

    private static String balsasAeron() {
        return Aeron.class.getPackage().getImplementationVersion();
    }

    private static String jarOf(Class<?> type) {
        return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString())).toString();
    }

    private static String textOf(JarFile jar, String name) throws IOException {
        return new String(jar.getInputStream(jar.getEntry(name)).readAllBytes(), UTF_8);
    }

    /** Starts the transport of a client, and stops it. */
    static final class Client {
        private Client() {
        }

        public static void main(String[] args) {
            RequestLink.openAsClient("127.0.0.1", Path.of(args[0]), Optional.empty()).close();
        }
    }
}
