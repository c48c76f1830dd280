package io.balsa.raft.testkit.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

import io.balsa.raft.shared.SystemPaths;
import org.jspecify.annotations.NullMarked;

/** Shows a run as one HTML page that needs no other file and no network. */
@NullMarked
public final class RunPage {
    private static final int MAX_NAME_LENGTH = 80;

    private final String title;
    private final String html;

    /**
     * Makes the page of a run.
     *
     * @param json the run, in the form that the page's scripts read
     * @hidden
     */
    public RunPage(String title, String json) {
        this.title = title;
        this.html = resource("page.html").replace("/*style*/", resource("page.css"))
            .replace("/*script*/", Stream.of("run.js", "paint.js", "lanes.js", "group.js", "events.js", "controls.js")
                .map(RunPage::resource).collect(Collectors.joining("\n")))
            .replace("/*run*/", packed(json));
    }

    /** Returns the whole page. */
    public String html() {
        return html;
    }

    /** Writes the page to a file, makes its directory if needed, and returns its absolute path. */
    public Path writeTo(Path file) throws IOException {
        final Path absolute = SystemPaths.absolute(file);
        Files.createDirectories(Objects.requireNonNullElse(absolute.getParent(), absolute));
        return Files.writeString(absolute, html);
    }

    /**
     * Writes the page to the directory {@code -Dbalsa.pages}: by default {@code target/raft-pages}, or
     * {@code build/raft-pages} in a Gradle project.
     *
     * @return a line for a test's message, with the page's URL or the reason why it could not be written
     */
    public String publish() {
        final boolean isGradle = !Files.isDirectory(Path.of("target")) && Files.isDirectory(Path.of("build"));
        final String folder = System.getProperty("balsa.pages", (isGradle ? "build" : "target") + "/raft-pages");
        final String words = title.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-");
        // Different simulations share seed numbers.
        final String name = words.substring(0, Math.min(words.length(), MAX_NAME_LENGTH)) + "-"
            + HexFormat.of().toHexDigits(html.hashCode()) + ".html";
        try {
            return "page: " + writeTo(Path.of(folder, name)).toUri();
        } catch (IOException e) {
            return "no page: " + e + "; name a writable directory in -Dbalsa.pages";
        }
    }

    /** Base64 also keeps the texts of a run from being read as markup. */
    private static String packed(String json) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream zip = new GZIPOutputStream(bytes)) {
            zip.write(json.getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static String resource(String name) {
        try (InputStream in = Objects.requireNonNull(RunPage.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
