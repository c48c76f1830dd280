package io.balsa.harness;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Describes JVMs that have the JDK and the class path of this one. */
public final class Jvm {
    public static final String HOME = System.getProperty("java.home");
    public static final String JAVA = tool("java");
    public static final String CLASS_PATH = System.getProperty("java.class.path");
    /** Leaves out the optimising compiler, whose work comes too late for a process that lives for seconds. */
    public static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    private static final String FLAGS = "engine/node/bin/jvm.args";

    private Jvm() {
    }

    /** Describes a short-lived JVM with the flags that Balsa needs. The options override {@link #QUICK_START}. */
    public static Launch withFlags(Class<?> main, String... options) {
        final String flags = "@" + inCheckout(FLAGS);
        return withoutFlags(main, Stream.concat(Stream.of(flags), Stream.of(options)).toArray(String[]::new));
    }

    /** Describes a short-lived JVM without the flags that Balsa needs. */
    public static Launch withoutFlags(Class<?> main, String... options) {
        return of(main, Stream.concat(Stream.of(QUICK_START), Stream.of(options)).toList());
    }

    /** Describes a JVM with exactly these options, as a measurement needs it. */
    public static Launch of(Class<?> main, List<String> options) {
        return Launch.of(JAVA).with(options).with("-cp", CLASS_PATH, main.getName());
    }

    /** Returns the path of one of the JDK's programs, such as {@code keytool}. */
    public static String tool(String name) {
        return Path.of(HOME, "bin", name).toString();
    }

    /** Returns a file of the checkout that holds the working directory. */
    static Path inCheckout(String file) {
        final Path start = Path.of("").toAbsolutePath();
        return Stream.iterate(start, Objects::nonNull, Path::getParent).map(dir -> dir.resolve(file))
            .filter(Files::exists).findFirst()
            .orElseThrow(() -> new IllegalStateException("no " + file + " above " + start + "; run in a checkout"));
    }
}
