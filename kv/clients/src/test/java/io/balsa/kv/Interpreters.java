package io.balsa.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Prepares the processes that run this module's scripts. Their stderr goes to that of the test. */
final class Interpreters {
    private static final Path SCRIPTS = Path.of("clients", "src", "test");
    private static final Path NPM_PREFIX = Path.of("clients", "target", "npm").toAbsolutePath();
    private static boolean installed;

    private Interpreters() {
    }

    /** Uses the Python that the property {@code python} names, which has to have redis-py. */
    static ProcessBuilder python(String script, List<String> arguments) {
        return process(System.getProperty("python", "python3"), SCRIPTS.resolve("python").resolve(script), arguments);
    }

    /** Uses the Python that the property {@code python.rq} names: by default the one of Debian's python3-rq. */
    static ProcessBuilder pythonWithRq(String script, List<String> arguments) {
        return process(System.getProperty("python.rq", "/usr/bin/python3"), SCRIPTS.resolve("python").resolve(script),
            arguments);
    }

    /** Installs the libraries with npm on first use. */
    static synchronized ProcessBuilder node(String script, List<String> arguments) throws IOException {
        if (!installed) {
            final Process npm = new ProcessBuilder("npm", "install", "--no-audit", "--no-fund", "--ignore-scripts",
                "--prefix", NPM_PREFIX.toString(), "ioredis@6.2.0", "redis@6.4.0", "redlock@4.2.0",
                "rate-limiter-flexible@11.6.2", "bullmq@6.9.0").redirectErrorStream(true).start();
            final String output = new String(npm.getInputStream().readAllBytes(), UTF_8);
            assertEquals(0, npm.onExit().join().exitValue(), output);
            installed = true;
        }
        final ProcessBuilder node = process("node", SCRIPTS.resolve("js").resolve(script), arguments);
        node.environment().put("NODE_PATH", NPM_PREFIX.resolve("node_modules").toString());
        return node;
    }

    private static ProcessBuilder process(String program, Path script, List<String> arguments) {
        return new ProcessBuilder(Stream.concat(Stream.of(program, script.toString()), arguments.stream()).toList())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    }
}
