package io.balsa.kv;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;

import io.balsa.harness.Launch;

/** Prepares the processes that run this module's scripts. Their stderr goes to that of the test. */
final class Interpreters {
    private static final Path SCRIPTS = Path.of("clients", "src", "test");
    private static final Path NPM_PREFIX = Path.of("clients", "target", "npm").toAbsolutePath();
    private static boolean installed;

    private Interpreters() {
    }

    /** Uses the Python that the property {@code python} names, which has to have redis-py. */
    static Launch python(String script, List<String> arguments) {
        return process(System.getProperty("python", "python3"), SCRIPTS.resolve("python").resolve(script), arguments);
    }

    /** Uses the Python that the property {@code python.rq} names: by default the one of Debian's python3-rq. */
    static Launch pythonWithRq(String script, List<String> arguments) {
        return process(System.getProperty("python.rq", "/usr/bin/python3"), SCRIPTS.resolve("python").resolve(script),
            arguments);
    }

    /** Installs the libraries with npm on first use. */
    static synchronized Launch node(String script, List<String> arguments) throws IOException, InterruptedException {
        if (!installed) {
            Launch.of("npm", "install", "--no-audit", "--no-fund", "--ignore-scripts", "--prefix", NPM_PREFIX,
                "ioredis@6.2.0", "redis@6.4.0", "redlock@4.2.0", "rate-limiter-flexible@11.10.0", "bullmq@6.9.14",
                "bee-queue@2.0.0").run().expect(0);
            installed = true;
        }
        return process("node", SCRIPTS.resolve("js").resolve(script), arguments)
            .variable("NODE_PATH", NPM_PREFIX.resolve("node_modules"));
    }

    private static Launch process(String program, Path script, List<String> arguments) {
        return Launch.of(program, script).with(arguments).errorsTo(Redirect.INHERIT);
    }
}
