package io.balsa.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A process that tries to start a member once. It ends by itself only if the attempt leaves no thread behind. */
final class OneStart {
    private OneStart() {
    }

    public static void main(String[] args) {
        try {
            BalsaNode.of(0, Map.of(0, args[0]), Path.of(args[1])).bootstrap(true)
                .start((index, term, command, offset, length) -> null);
            System.out.println("started");
        } catch (RuntimeException e) {
            System.out.println(e.getClass().getSimpleName() + ": " + e.getMessage());
        }
    }

    /** Returns what the process said, once it has ended. */
    static String inAnotherProcess(boolean withFlags, String address, Path dir) throws IOException {
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        if (withFlags) {
            command.add("@bin/jvm.args");
        }
        command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
            OneStart.class.getName(), address, dir.toString()));
        final Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try {
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        } finally {
            process.destroyForcibly();
        }
    }
}
