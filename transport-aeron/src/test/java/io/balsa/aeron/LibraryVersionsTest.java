package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;

import io.balsa.raft.spi.TransportException;
import org.junit.jupiter.api.Test;

class LibraryVersionsTest {
    private static String refusal(String agrona, String client, String driver) {
        try {
            LibraryVersions.require(Optional.of(agrona), Optional.of(client), Optional.of(driver));
            return "";
        } catch (TransportException e) {
            return e.getMessage().replace("; import io.balsa:bom first in dependencyManagement", "");
        }
    }

    @Test
    void olderAndMixedVersionsAreNamed() {
        assertEquals("the class path has org.agrona:agrona 1.23.1, Balsa needs 2.4.1 or newer",
            refusal("1.23.1", "1.51.0", "1.51.0"));
        assertEquals("the class path has io.aeron:aeron-client 1.9.3, Balsa needs 1.51.0",
            refusal("2.6.0", "1.9.3", "1.51.0"));
        assertEquals("the class path has aeron-client 1.52.0 and aeron-driver 1.51.0, which must be of one version",
            refusal("2.6.0", "1.52.0", "1.51.0"));
    }

    @Test
    void aNewerAeronIsRefusedAndThatOfTheBomPasses() {
        assertEquals("the class path has Aeron 1.52.0, Balsa needs 1.51.0 or a later one before 1.52",
            refusal("2.6.0", "1.52.0", "1.52.0"));
        assertEquals("", refusal("2.6.0", "1.51.7", "1.51.7"));
        LibraryVersions.require();
    }

    @Test
    void newerAndPrivateBuildsPass() {
        assertEquals("", refusal("2.10.0", "1.51.0-patched", "1.51.0-patched"));
        assertEquals("", refusal("local", "1.51.0", "1.51.0"));
    }

    @Test
    void aVersionCountsOnlyInTheLibrarysOwnManifest() {
        assertTrue(LibraryVersions.versionOf("org.agrona.DirectBuffer", "Agrona").isPresent());
        assertTrue(LibraryVersions.versionOf("io.aeron.driver.MediaDriver", "Aeron").isPresent());
        assertEquals(Optional.empty(), LibraryVersions.versionOf(Test.class.getName(), "Agrona"));
    }
}
