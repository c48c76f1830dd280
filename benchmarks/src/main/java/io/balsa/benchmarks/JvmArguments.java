package io.balsa.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** Gives the JVMs that benchmarks start the flags of {@code engine/node/bin/jvm.args}, which the build copies here. */
public final class JvmArguments {
    private JvmArguments() {
    }

    /** Returns the flags that Balsa needs. */
    public static List<String> ofBalsa() {
        try (InputStream file = JvmArguments.class.getResourceAsStream("jvm.args")) {
            if (file == null) {
                throw new IllegalStateException("jvm.args is missing beside the benchmarks: build them with Maven");
            }
            return new String(file.readAllBytes(), UTF_8).lines().filter(line -> line.startsWith("-")).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
