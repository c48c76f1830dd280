package bank;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Measures a member's restart after {@code kill -9}, with an empty state and with one of {@code -Dstate.mib} MiB, and
 * the snapshot bytes written while that state is made. Runs only by name: {@code mvn test -Dtest=RestartFigures}.
 */
class RestartFigures {
    private static final int STATE_MIB = Integer.getInteger("state.mib", 1024);
    private static final int RESTARTS = Integer.getInteger("restarts", 5);
    private static final int RECEIPT_BYTES = 16 << 10;
    private static final int ACCOUNTS_A_MIB = (1 << 20) / RECEIPT_BYTES;
    /** Half the way from one checkpoint to the next. */
    private static final int REPLAY_MIB = Math.min(8, STATE_MIB);

    /** Makes the directory in {@code target} or {@code -Ddata}, since the system's temporary one may be memory. */
    static final class InTarget implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext test) throws IOException {
            return Files.createTempDirectory(Path.of(System.getProperty("data", "target")).toAbsolutePath(), "bank");
        }
    }

    @Test
    void measure(@TempDir(factory = InTarget.class) Path dir) throws IOException {
        try (Members members = new Members(dir)) {
            members.found();
            final String empty = restarts(members, 0);
            final long startNs = System.nanoTime();
            members.ask(0, "fill 1 " + STATE_MIB * ACCOUNTS_A_MIB + " " + RECEIPT_BYTES);
            long written = 0;
            long installed = 0;
            for (int id = 0; id < Members.COUNT; id++) {
                assertEquals(1, members.ask(id, "balance " + STATE_MIB * ACCOUNTS_A_MIB));
            }
            final double fillSeconds = (System.nanoTime() - startNs) / 1e9;
            for (int id = 0; id < Members.COUNT; id++) {
                written += members.ask(id, "written");
                installed += members.ask(id, "installed");
            }
            final String full = restarts(members, REPLAY_MIB);
            members.stop();
            System.out.printf(Locale.ROOT, """
                | three processes, 256 MiB of heap each | figure |
                |---|---|
                | from the start of the JVM to a linearizable read, empty | %s |
                | the same with %d MiB of state, killed after %d MiB of further writes | %s |
                | making that state | %.1f s |
                | snapshots meanwhile | %d bytes written, %d installed |
                """, empty, STATE_MIB, REPLAY_MIB, full, fillSeconds, written, installed);
        }
    }

    /** Kills each member in turn, after so many MiB of writes. */
    private static String restarts(Members members, int mib) throws IOException {
        final double[] seconds = new double[RESTARTS];
        for (int run = 0; run < RESTARTS; run++) {
            final int id = run % Members.COUNT;
            members.ask(id, "fill 1 " + mib * ACCOUNTS_A_MIB + " " + RECEIPT_BYTES);
            members.kill(id);
            final long startNs = System.nanoTime();
            members.start(id);
            members.ask(id, "balance 1");
            seconds[run] = (System.nanoTime() - startNs) / 1e9;
        }
        Arrays.sort(seconds);
        return String.format(Locale.ROOT, "median %.2f s (%.2f to %.2f, %d runs)", seconds[RESTARTS / 2], seconds[0],
            seconds[RESTARTS - 1], RESTARTS);
    }
}
