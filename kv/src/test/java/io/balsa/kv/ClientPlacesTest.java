package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Optional;

import io.balsa.monitor.shared.Descriptors;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientPlacesTest {
    @ParameterizedTest
    @CsvSource({"1024, 1024, 364", "1024, 128, 8", "50000, 65536, 32620"})
    void clientsFitTheLimitAndTheAdvisedLimitAdmitsAll(int wanted, long limit, int admitted) {
        final ClientPlaces few = ClientPlaces.of(wanted, Optional.of(new Descriptors(40, limit)));
        assertEquals(admitted, few.count());

        final long advised = Long.parseLong(few.notice().orElseThrow().replaceAll(".*limit to (\\d+).*", "$1"));
        assertEquals(new ClientPlaces(wanted, Optional.empty()),
            ClientPlaces.of(wanted, Optional.of(new Descriptors(40, advised))));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theDescriptorsOfThisProcessAreKnown() {
        final Descriptors own = Descriptors.ofThisProcess().orElseThrow();
        assertTrue(own.open() >= 3 && own.open() < own.limit(), own::toString);
    }

    @Test
    void aLackOfDescriptorsIsNotBlamedOnTheDisk() {
        assertEquals("f: write failed; the process is out of file descriptors: raise its limit (ulimit -n) and start "
            + "it again",
            new StorageException("f: write failed; check the disk",
                new IllegalStateException("no segment", new IOException("f: Too many open files"))).getMessage());
    }
}
