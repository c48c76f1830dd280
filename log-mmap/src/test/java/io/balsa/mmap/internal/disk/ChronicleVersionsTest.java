package io.balsa.mmap.internal.disk;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.balsa.raft.spi.RaftException;
import org.agrona.LangUtil;
import org.junit.jupiter.api.Test;

class ChronicleVersionsTest {
    @Test
    void librariesThatFailToLinkAreNamedWithTheirVersionsInOneLine() {
        for (final Throwable failure : List.of(new ClassCastException("net.openhft.chronicle.threads.YieldingPauser"),
            new IllegalStateException(new NoSuchMethodError("net/openhft/chronicle/core/Jvm.init")))) {
            final RaftException refusal = assertThrows(RaftException.class, () -> startWith(failure));
            assertTrue(String.valueOf(refusal.getMessage()).matches(".*chronicle-queue \\d.*chronicle-threads \\d.*"));
            assertSame(failure, refusal.getCause());
        }
    }

    @Test
    void otherFailuresPassUnchanged() {
        for (final Throwable failure : List.of(new NoSuchMethodError("com.example.Machine.apply"),
            new IllegalStateException("net.openhft.chronicle.bytes.MappedFile is closed"))) {
            assertSame(failure, assertThrows(Throwable.class, () -> startWith(failure)));
        }
    }

    private static void startWith(Throwable failure) {
        ChronicleVersions.checked(() -> {
            LangUtil.rethrowUnchecked(failure);
            return "started";
        });
    }
}
