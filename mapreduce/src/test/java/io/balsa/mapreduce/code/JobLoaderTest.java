package io.balsa.mapreduce.code;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

import example.Probe;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A loader of copies reads nothing but them, and reads them as the JVM would. */
final class JobLoaderTest {
    private static final String MANIFEST = "META-INF/MANIFEST.MF";

    @TempDir
    private Path dir;

    private Path jar(String name, Map<String, String> entries) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(dir.resolve(name)))) {
            for (final Map.Entry<String, String> entry : entries.entrySet()) {
                zip.putNextEntry(new ZipEntry(entry.getKey()));
                zip.write(entry.getValue().getBytes(UTF_8));
            }
        }
        return dir.resolve(name);
    }

    private List<String> copy(List<String> jars) throws IOException {
        return new Copies(Files.createTempDirectory(dir, "copies "), false).jars(jars);
    }

    private static String text(ClassLoader loader, String name) throws IOException {
        try (InputStream content = loader.getResourceAsStream(name)) {
            return new String(content.readAllBytes(), UTF_8);
        }
    }

    @Test
    void anAbsoluteClassPathIsFrozen() throws Exception {
        final Path library = jar("library.jar", Map.of("a b%#", "submitted"));
        final Path folder = Files.createDirectory(dir.resolve("conf"));
        Files.writeString(folder.resolve("setting"), "submitted");
        final List<String> job =
            List.of(ProbeJar.write(dir.resolve("job.jar"), "first", library + "\n  " + folder + "/").toString());
        final List<String> held = copy(job);
        jar("library.jar", Map.of("a b%#", "rebuilt", "new", ""));
        Files.writeString(folder.resolve("setting"), "edited");
        try (JobLoader frozen = JobLoader.open(copy(held)); JobLoader originals = JobLoader.open(job)) {
            assertEquals("submitted", text(frozen, "a b%#"));
            assertEquals("submitted", text(frozen, "setting"));
            assertEquals(1, Collections.list(frozen.getResources("setting")).size());
            assertNull(frozen.getResource("new"));
            assertEquals("rebuilt", text(originals, "a b%#"));
        }
    }

    @Test
    void aMultiReleaseJarGivesWhatSuitsThisJvm() throws Exception {
        final Path jar = jar("job.jar", Map.of(MANIFEST, "Multi-Release: true\n", "which", "base",
            "META-INF/versions/11/which", "11", "META-INF/versions/999/which", "999"));
        try (JobLoader loader = JobLoader.open(copy(List.of(jar.toString())))) {
            assertEquals("11", text(loader, "which"));
        }
    }

    private void run(String tool, String arguments) throws Exception {
        Launch.of(Jvm.tool(tool), "-J" + Jvm.QUICK_START, "-keystore", "keys", "-storepass", "secret")
            .with(List.of(arguments.split(" "))).in(dir).run().expect(0);
    }

    @Test
    @Tag("system")
    void aSignedJarKeepsItsSignerAndItsPackageItsVersion() throws Exception {
        final Path jar = ProbeJar.write(dir.resolve("job.jar"), "first", "/none.jar\nImplementation-Version: 7");
        run("keytool", "-genkeypair -alias me -keyalg EC -dname CN=test");
        run("jarsigner", "job.jar me");
        try (JobLoader loader = JobLoader.open(copy(List.of(jar.toString())))) {
            final Class<?> probe = loader.loadClass(Probe.class.getName());
            assertSame(loader, probe.getClassLoader());
            assertEquals(1, probe.getProtectionDomain().getCodeSource().getCodeSigners().length);
            assertEquals("7", probe.getPackage().getImplementationVersion());
        }
    }
}
