package io.balsa.kv;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.balsa.kv.server.RespSocket;

/**
 * Writes a log that ends commit 98f7ee6 with an OutOfMemoryError: {@code DIR}. A node fills its heap with one list,
 * and removes an item that stands at both ends. Run on that directory again, it ends in the same way.
 */
final class LongListRecorder {
    private static final int AT_ONCE = 20_000;

    private LongListRecorder() {
    }

    public static void main(String[] arguments) throws IOException {
        final LevelTwoGroup group = new LevelTwoGroup(1);
        final Path dir = Path.of(arguments[0]).toAbsolutePath();
        final boolean isNew = !dir.toFile().exists();
        group.start(dir, isNew);
        final RespSocket client = group.client(0);
        if (isNew) {
            final List<String> push = new ArrayList<>(List.of("RPUSH", "queue"));
            push.addAll(Collections.nCopies(AT_ONCE, "x"));
            client.ask("RPUSH", "queue", "twice");
            while (client.ask(push.toArray(String[]::new)) instanceof Long length) {
                System.out.println(length + " items");
            }
            System.out.println(client.ask("RPUSH", "queue", "twice") + " items");
            System.out.println(client.ask("LREM", "queue", "0", "twice"));
        } else {
            System.out.println(client.ask("LLEN", "queue"));
        }
        Runtime.getRuntime().halt(0);
    }
}
