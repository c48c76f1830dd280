package io.balsa.typed;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.balsa.harness.Poll;

/**
 * Has 1.2.0 replace members until two leaders have stopped for lack of a row: {@code RenewalRecorder DIR}. The last
 * members' directories end up in {@code DIR/stopped}. The buffers take 1.6 GiB in {@code DIR}.
 */
final class RenewalRecorder {
    public static void main(String[] arguments) throws IOException {
        final Path root = Path.of(arguments[0]).toAbsolutePath();
        final Path stopped = Files.createDirectories(root.resolve("stopped"));
        try (RenewedGroup group = new RenewedGroup(root, Files.createDirectories(root.resolve("buffers")), 0, 2)) {
            group.members.get(0).addOne();
            for (int i = 0; i < 61; i++) {
                group.startNewcomer();
                group.replaceOldest();
            }
            group.startNewcomer();
            Poll.await("two leaders stop", () -> {
                group.members.keySet().stream().filter(id -> group.members.get(id).leads()).findAny()
                    .ifPresent(group::askForReplacement);
                return failures(group).size() >= 2;
            });
            Files.write(stopped.resolve("failures"), failures(group));
        }
        for (int id = 61; id <= 64; id++) {
            Files.move(root.resolve(Integer.toString(id)), stopped.resolve(Integer.toString(id)));
        }
    }

    private static List<String> failures(RenewedGroup group) {
        return group.members.values().stream()
            .flatMap(member -> member.node().raft().ended().getNow(Optional.empty()).stream()).toList();
    }
}
