package io.balsa.mapreduce.code;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.zip.ZipEntry;

import example.Probe;
import io.balsa.mapreduce.Mapper;

/** Builds the jar of {@link Probe} as a careless build does: with copies of the JDK's and Balsa's API. */
public final class ProbeJar {
    private ProbeJar() {
    }

    /** Overwrites the jar in place. */
    public static Path write(Path jar, String version, String classPath) throws IOException {
        try (JarOutputStream into = new JarOutputStream(Files.newOutputStream(jar))) {
            for (final Map.Entry<String, String> text : Map.of("version", version,
                "META-INF/MANIFEST.MF", "Manifest-Version: 1.0\nClass-Path: " + classPath + "\n",
                "META-INF/services/" + Probe.Plugin.class.getName(), Probe.OnePlugin.class.getName()).entrySet()) {
                into.putNextEntry(new ZipEntry(text.getKey()));
                into.write(text.getValue().getBytes(StandardCharsets.UTF_8));
            }
            for (final Class<?> each : List.of(Probe.class, Probe.Plugin.class, Probe.OnePlugin.class, Mapper.class,
                javax.xml.XMLConstants.class)) {
                final String name = each.getName().replace('.', '/') + ".class";
                into.putNextEntry(new ZipEntry(name));
                try (InputStream from = each.getResourceAsStream("/" + name)) {
                    from.transferTo(into);
                }
            }
        }
        return jar;
    }
}
