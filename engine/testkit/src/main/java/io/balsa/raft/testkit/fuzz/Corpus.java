package io.balsa.raft.testkit.fuzz;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads and writes kept inputs, one on each line: a name, a space, and the bytes in Base64. */
final class Corpus {
    private Corpus() {
    }

    static Map<String, byte[]> read(String name) {
        final String resource = "fuzz/" + name + ".txt";
        final Map<String, byte[]> inputs = new LinkedHashMap<>();
        try (InputStream in = Thread.currentThread().getContextClassLoader().getResourceAsStream(resource)) {
            final String text = in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8);
            for (final String line : text.lines().toList()) {
                final String[] words = line.split(" ", 2);
                if (inputs.put(words[0], Base64.getDecoder().decode(words.length < 2 ? "" : words[1])) != null) {
                    throw new IllegalArgumentException(resource + " has two inputs " + words[0] + ": rename one");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return inputs;
    }

    static Path write(String name, Map<String, byte[]> inputs) {
        try {
            final Path folder = Files.createDirectories(Path.of("target", "fuzz").toAbsolutePath());
            return Files.write(folder.resolve(name + ".txt"), inputs.entrySet().stream()
                .map(input -> (input.getKey() + " " + Base64.getEncoder().encodeToString(input.getValue())).strip())
                .toList());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
