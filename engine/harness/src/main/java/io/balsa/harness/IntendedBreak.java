package io.balsa.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * Holds a line of {@code .ci/promised/breaks}: something of the last release that this version breaks on purpose.
 *
 * @param subject a name of the API, or a test class or test method of the release's examples
 * @param anchor  the anchor of its upgrade step in {@code CHANGELOG.md}
 */
public record IntendedBreak(String subject, String anchor) {
    /** Returns the whole list. */
    public static List<IntendedBreak> all() throws IOException {
        return Files.readAllLines(Jvm.inCheckout(".ci/promised/breaks")).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#")).map(IntendedBreak::parse).toList();
    }

    private static IntendedBreak parse(String line) {
        final String[] parts = line.split(" +CHANGELOG\\.md#", -1);
        if (parts.length != 2) {
            throw new IllegalArgumentException("a break is a subject and CHANGELOG.md#ANCHOR, not: " + line);
        }
        return new IntendedBreak(parts[0], parts[1]);
    }

    /** Returns whether the subject is a name of the API. */
    public boolean isOfName() {
        return subject.startsWith("io.balsa.");
    }
}
