package io.balsa.deploy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.harness.Launch;
import io.balsa.node.shared.ExitStatus;

/**
 * Runs the command blocks of a section of the archive's {@code deployment.md} in bash. {@code kubectl exec} reaches the
 * local pods. Other {@code kubectl} commands do nothing, so the test stops and starts the pods itself.
 */
record ManualSteps(List<String> blocks, Installation installed, List<Pod> pods) {
    private static final String KUBECTL = """
        kubectl() {
            [ "$1" = exec ] || return 0
            if [ "$2" = -i ]; then "$3" "${@:5}"; else "$2" "${@:4}" </dev/null; fi
        }
        """;

    static ManualSteps under(String heading, Installation installed, List<Pod> pods) throws IOException {
        final String section = Files.readString(installed.home().resolve("docs/deployment.md"))
            .split("\n#+ " + heading + "\n", 2)[1].split("\n#", 2)[0];
        return new ManualSteps(Stream.of(section.split("\n\n")).filter(part -> part.startsWith("    ")).toList(),
            installed, pods);
    }

    /** Returns the only block that contains {@code words}. */
    String block(String words) {
        final List<String> found = blocks.stream().filter(block -> block.contains(words)).toList();
        assertEquals(1, found.size(), words);
        return found.getFirst();
    }

    /** Runs the only block that contains {@code words}, and returns what it has printed. */
    String run(String words) throws Exception {
        return script(block(words));
    }

    /** Runs commands that must all succeed, and returns what they have printed. */
    String script(String commands) throws Exception {
        return installed.run(ExitStatus.OK, bash(commands));
    }

    /** Runs commands of which one must fail, and returns what they have printed. */
    String refusal(String commands) throws Exception {
        return installed.run(ExitStatus.FAILED, bash(commands));
    }

    private Launch bash(String commands) throws IOException {
        final StringBuilder script = new StringBuilder(KUBECTL);
        for (final Pod pod : pods) {
            script.append(pod.execFunction());
        }
        return installed.command(List.of("bash", "-euc", script + commands))
            .variable("PATH", installed.root().resolve("bin") + ":" + System.getenv("PATH"));
    }
}
