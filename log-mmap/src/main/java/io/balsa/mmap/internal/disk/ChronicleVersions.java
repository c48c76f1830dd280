package io.balsa.mmap.internal.disk;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.raft.spi.RaftException;

/**
 * Refuses a set of Chronicle's libraries that fails to link, and names their versions. The start itself is the check,
 * since the numbers tell too little: many mixtures of releases work, and a few fail.
 */
public final class ChronicleVersions {
    private static final String GROUP = "net.openhft";
    private static final List<String> LIBRARIES =
        List.of("chronicle-queue", "chronicle-core", "chronicle-bytes", "chronicle-wire", "chronicle-threads", "posix");
    private static final String UNKNOWN = "(no version found)";
    private static final int MAX_CAUSES = 16;

    private ChronicleVersions() {
    }

    /**
     * Runs a step of a start that uses Chronicle, and returns its result. Failures with other causes pass unchanged.
     *
     * @throws RaftException when a class or member of Chronicle is missing, or differs from what its user expects
     */
    public static <T> T checked(Supplier<T> step) {
        try {
            return step.get();
        } catch (RuntimeException | LinkageError e) {
            if (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES)
                .noneMatch(cause -> isMismatch(cause) && involvesChronicle(cause))) {
                throw e;
            }
            throw new RaftException("the log cannot run on the Chronicle libraries of this class path: "
                + LIBRARIES.stream().map(name -> name + " " + versionOf(name)).collect(Collectors.joining(", "))
                + "; use Chronicle Queue 5.24ea27 or newer, and take all of them from one " + GROUP + ":chronicle-bom",
                e);
        }
    }

    private static boolean isMismatch(Throwable failure) {
        return failure instanceof IncompatibleClassChangeError || failure instanceof VerifyError
            || failure instanceof ClassNotFoundException || failure instanceof ClassCastException;
    }

    private static boolean involvesChronicle(Throwable failure) {
        return String.valueOf(failure.getMessage()).replace('/', '.').contains(GROUP)
            || Arrays.stream(failure.getStackTrace()).limit(1).anyMatch(top -> top.getClassName().startsWith(GROUP));
    }

    /** Reads Maven's record in the jar, since Chronicle's manifests lack an implementation version. */
    private static String versionOf(String library) {
        final Properties pom = new Properties();
        try (InputStream file = ChronicleVersions.class.getClassLoader()
            .getResourceAsStream("META-INF/maven/" + GROUP + "/" + library + "/pom.properties")) {
            if (file != null) {
                pom.load(file);
            }
            return pom.getProperty("version", UNKNOWN);
        } catch (IOException e) {
            return UNKNOWN;
        }
    }
}
