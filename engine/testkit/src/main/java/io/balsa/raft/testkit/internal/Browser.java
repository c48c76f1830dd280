package io.balsa.raft.testkit.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Scanner;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Assumptions;

/**
 * Drives one tab of a headless Chromium in a test, from one thread. It speaks the DevTools protocol over a pipe, so the
 * browser opens no port and ends with this JVM. The browser reaches files and loopback only.
 */
@NullMarked
public final class Browser implements AutoCloseable {
    private static final long PATIENCE_SECONDS = 3 * Long.getLong("test.patience", 60);
    private static final Gson JSON = new Gson();

    private final Process process;
    private final Path log;
    /** An empty element marks the end of the pipe. */
    private final BlockingQueue<Optional<JsonObject>> received = new LinkedBlockingQueue<>();
    private final List<String> errors = new ArrayList<>();
    private final List<String> requests = new ArrayList<>();
    private String session = "";
    private int lastCall;
    private boolean loaded;

    private Browser(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    /**
     * Starts the program that the variable {@code CHROMIUM} names, or the Chromium on the path. Without one, it aborts
     * the calling test and says so.
     *
     * @param scratch a directory for the browser's profile and log
     */
    public static Browser start(Path scratch) throws IOException {
        final Optional<String> program = find();
        if (program.isEmpty()) {
            final String why = "The browser test did not run: install chromium, or name it in CHROMIUM";
            System.err.println(why);
            return Assumptions.abort(why);
        }
        final Path profile = Files.createTempDirectory(scratch, "chromium");
        final List<String> command = new ArrayList<>(List.of("sh", "-c", "exec \"$0\" \"$@\" 3<&0 4>&1 1>&2",
            program.get(), "--headless", "--remote-debugging-pipe", "--disable-gpu", "--disable-quic", "--no-first-run",
            "--disable-background-networking", "--disable-component-update", "--disable-sync", "--disable-extensions",
            "--disable-dev-shm-usage", "--no-proxy-server", "--no-startup-window", "--user-data-dir=" + profile,
            "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE localhost, EXCLUDE 127.*"));
        if ("root".equals(System.getProperty("user.name"))) {
            command.add("--no-sandbox"); // Chromium refuses root otherwise
        }
        final Path log = profile.resolve("stderr.log");
        final Browser browser = new Browser(new ProcessBuilder(command).redirectError(log.toFile()).start(), log);
        try {
            browser.attach();
        } catch (RuntimeException | AssertionError e) {
            browser.close();
            throw e;
        }
        return browser;
    }

    private static Optional<String> find() {
        final String[] folders = System.getenv().getOrDefault("PATH", "").split(File.pathSeparator);
        return Optional.ofNullable(System.getenv("CHROMIUM"))
            .or(() -> Stream.of("chromium", "chromium-browser", "google-chrome")
                .flatMap(name -> Stream.of(folders).map(folder -> Path.of(folder, name)))
                .filter(Files::isExecutable).map(Path::toString).findFirst());
    }

    private void attach() {
        Thread.ofPlatform().daemon().name("browser-pipe").start(() -> {
            try (Scanner pipe = new Scanner(process.getInputStream(), UTF_8).useDelimiter("\0")) {
                pipe.tokens().map(text -> Optional.of(JsonParser.parseString(text).getAsJsonObject()))
                    .forEach(received::add);
            } finally {
                received.add(Optional.empty());
            }
        });
        final String tab = call("Target.createTarget", Map.of("url", "about:blank")).get("targetId").getAsString();
        session = call("Target.attachToTarget", Map.of("targetId", tab, "flatten", true)).get("sessionId")
            .getAsString();
        List.of("Page", "Runtime", "Network", "Log").forEach(domain -> call(domain + ".enable", Map.of()));
        resize(1440, 900);
    }

    /** Loads a page, and waits for its load event. */
    public void open(URI page) {
        loaded = false;
        final JsonObject result = call("Page.navigate", Map.of("url", page.toString()));
        if (result.has("errorText")) {
            throw new AssertionError(page + " does not load: " + result.get("errorText"));
        }
        final long deadlineNs = deadline();
        while (result.has("loaderId") && !loaded) { // a move within one document has no loader
            next(deadlineNs, "loading " + page);
        }
    }

    /** Sets the size of the window, in CSS pixels. */
    public void resize(int width, int height) {
        call("Emulation.setDeviceMetricsOverride",
            Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    /** Sets which colour scheme the user prefers. */
    public void setDark(boolean dark) {
        call("Emulation.setEmulatedMedia",
            Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light"))));
    }

    /** Returns the value of a JavaScript expression as text; a promise is awaited. */
    public String evaluate(String expression) {
        final JsonObject answer = call("Runtime.evaluate",
            Map.of("expression", "Promise.resolve(" + expression + ").then(String)", "awaitPromise", true));
        if (answer.has("exceptionDetails")) {
            throw new AssertionError(expression + " fails: " + answer.get("exceptionDetails"));
        }
        return answer.getAsJsonObject("result").get("value").getAsString();
    }

    /** Waits until a JavaScript expression is true. */
    public void await(String condition) {
        evaluate("(async () => { while (!(" + condition + ")) await new Promise(go => setTimeout(go, 20)); })()");
    }

    /** Returns the visible text of the first element that a CSS selector finds. */
    public String text(String selector) {
        return evaluate(element(selector) + ".innerText");
    }

    /** Clicks with the mouse on the middle of an element. */
    public void click(String selector) {
        evaluate(element(selector) + ".scrollIntoView({block: 'nearest'})");
        final String[] middle = evaluate("(box => [box.x + box.width / 2, box.y + box.height / 2])("
            + element(selector) + ".getBoundingClientRect())").split(",");
        for (final String type : List.of("mousePressed", "mouseReleased")) {
            call("Input.dispatchMouseEvent", Map.of("type", type, "button", "left", "clickCount", 1,
                "x", Double.parseDouble(middle[0]), "y", Double.parseDouble(middle[1])));
        }
    }

    /** Replaces the text of an input element, as by typing. */
    public void type(String selector, String text) {
        click(selector);
        evaluate(element(selector) + ".select()");
        call("Input.insertText", Map.of("text", text));
    }

    /** Presses a key, named as in {@code KeyboardEvent.key}. */
    public void press(String key) {
        List.of("keyDown", "keyUp").forEach(type -> call("Input.dispatchKeyEvent", Map.of("type", type, "key", key)));
    }

    /** Writes what the window shows to a PNG file. */
    public void screenshot(Path file) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.write(file,
            Base64.getDecoder().decode(call("Page.captureScreenshot", Map.of()).get("data").getAsString()));
    }

    /** Returns the uncaught exceptions, failed loads and policy violations of the pages so far. */
    public List<String> errors() {
        evaluate("0"); // takes the events that precede its answer
        return List.copyOf(errors);
    }

    /** Returns the URLs that the pages have requested so far. */
    public List<String> requests() {
        evaluate("0");
        return List.copyOf(requests);
    }

    private static String element(String selector) {
        return "document.querySelector(" + JSON.toJson(selector) + ")";
    }

    private JsonObject call(String method, Map<String, Object> parameters) {
        final int id = ++lastCall;
        try {
            process.getOutputStream().write((JSON.toJson(Map.of("id", id, "method", method, "params", parameters,
                "sessionId", session)) + '\0').getBytes(UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(ended(), e);
        }
        final long deadlineNs = deadline();
        while (true) {
            final JsonObject message = next(deadlineNs, method + " " + parameters);
            if (message.has("error")) {
                throw new AssertionError(method + " " + parameters + " is refused: " + message.get("error"));
            }
            if (message.has("id") && message.get("id").getAsInt() == id) {
                return message.getAsJsonObject("result");
            }
        }
    }

    private JsonObject next(long deadlineNs, String awaited) {
        try {
            final JsonObject message =
                Optional.ofNullable(received.poll(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS))
                    .orElseThrow(() -> new AssertionError("timed out: " + awaited + "; the page's errors: " + errors))
                    .orElseThrow(() -> new AssertionError(ended()));
            if (message.has("method")) {
                onEvent(message.get("method").getAsString(), message.getAsJsonObject("params"));
            }
            return message;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted: " + awaited, e);
        }
    }

    private void onEvent(String name, JsonObject event) {
        switch (name) {
            case "Page.loadEventFired" -> loaded = true;
            case "Runtime.exceptionThrown" -> errors.add(event.get("exceptionDetails").toString());
            case "Network.requestWillBeSent" -> requests.add(event.getAsJsonObject("request").get("url").getAsString());
            case "Log.entryAdded" -> {
                if (event.getAsJsonObject("entry").get("level").getAsString().equals("error")) {
                    errors.add(event.get("entry").toString());
                }
            }
            default -> {
                // of no use to tests
            }
        }
    }

    private String ended() {
        try {
            return "Chromium has ended: " + Files.readString(log);
        } catch (IOException e) {
            return "Chromium has ended, and its log cannot be read: " + e;
        }
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    }

    /** Ends the browser and the processes that it has started. */
    @Override
    public void close() {
        final List<ProcessHandle> children = process.descendants().toList();
        try {
            process.getOutputStream().close(); // upon which Chromium removes its temporary files and ends
        } catch (IOException e) {
            process.destroy();
        }
        process.onExit().completeOnTimeout(process, 10, TimeUnit.SECONDS).join();
        children.forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
