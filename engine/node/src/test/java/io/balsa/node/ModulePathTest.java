package io.balsa.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;

import io.balsa.aeron.AeronTransport;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.RaftNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a service that is a module, with Balsa and all libraries on the module path. */
@Tag("slow")
class ModulePathTest {
    private static final String ADVICE = "start java with: ";
    private static final String LIBRARIES =
        "(agrona|HdrHistogram|aeron-(client|driver)|chronicle|posix|affinity|jnr|jffi|asm|slf4j-(api|nop))-.*jar";
    private static final Map<String, Class<?>> MODULES = Map.of("io.balsa.raft", RaftNode.class, "io.balsa.mmap",
        MmapStorage.class, "io.balsa.aeron", AeronTransport.class, "io.balsa.node", BalsaNode.class);

    @TempDir
    private Path temp;

    @Test
    void theFlagsThatTheRefusalNamesMakeItStart() throws Exception {
        final String modulePath = String.join(File.pathSeparator, modules());
        final Path descriptor = Files.writeString(temp.resolve("module-info.java"),
            "module shop { requires io.balsa.node; }");
        final Path main = Files.writeString(temp.resolve("Main.java"), """
            package shop;
            public class Main {
                public static void main(String[] args) {
                    try (var node = io.balsa.node.BalsaNode.development(java.nio.file.Path.of(args[0]))
                        .start((index, term, command, offset, length) -> "applied")) {
                        System.out.println(node.propose(new byte[1], java.time.Duration.ofMinutes(1)));
                    }
                }
            }""");
        tool("javac", "-proc:none", "-p", modulePath, "-d", temp.resolve("shop").toString(), descriptor.toString(),
            main.toString());

        final String refusal = run(modulePath, List.of()).lines().findFirst().orElseThrow();
        assertTrue(refusal.contains(ADVICE), refusal);
        final String flags = refusal.substring(refusal.indexOf(ADVICE) + ADVICE.length());
        System.out.println(flags);
        final String said = run(modulePath, List.of(flags.split(" ")));
        assertTrue(said.contains("reply=applied"), said);
        assertFalse(said.contains("WARNING") || said.contains("did not load"), said);
    }

    private List<String> modules() throws IOException, URISyntaxException {
        final List<String> modules = new ArrayList<>();
        for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (new File(entry).getName().matches(LIBRARIES)) {
                modules.add(entry);
            }
        }
        for (final Map.Entry<String, Class<?>> module : MODULES.entrySet()) {
            final Path built = Path.of(module.getValue().getProtectionDomain().getCodeSource().getLocation().toURI());
            final Path jar = temp.resolve(module.getKey() + ".jar");
            if (Files.isDirectory(built)) {
                tool("jar", "--create", "--file", jar.toString(), "-C", built.toString(), ".");
            } else {
                Files.copy(built, jar);
            }
            modules.add(jar.toString());
        }
        return modules;
    }

    private static void tool(String name, String... arguments) {
        assertEquals(0, ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments));
    }

    private String run(String modulePath, List<String> flags) throws IOException, InterruptedException {
        return Launch.of(Jvm.JAVA, Jvm.QUICK_START, "-Xmx256m").with(flags).with("-p",
            modulePath + File.pathSeparator + temp.resolve("shop"), "-m", "shop/shop.Main", temp.resolve("data")).run()
            .output();
    }
}
