package io.balsa.typed.internal.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.balsa.raft.spi.RaftException;
import org.junit.jupiter.api.Test;

class JacksonTest {
    private static final String ADVICE =
        "; import a newer com.fasterxml.jackson:jackson-bom first in dependencyManagement";

    private record Add(long amount) {}

    private static List<Version> found(int databind, int core) {
        return List.of(new Version(2, databind, 1, null, "group", "jackson-databind"),
            new Version(2, core, 1, null, "group", "jackson-core"));
    }

    @Test
    void aReleaseThatIsTooOldIsNamed() {
        Jackson.require(found(13, 13));
        Jackson.require(List.of(Version.unknownVersion()));
        assertEquals("the class path has jackson-core 2.12.1, Balsa needs 2.13 or newer" + ADVICE,
            assertThrows(RaftException.class, () -> Jackson.require(found(22, 12))).getMessage());
    }

    @Test
    void aCborModuleMayNotBeNewerThanTheCore() {
        final Version core = found(19, 19).getLast();
        Jackson.requireFit(new Version(2, 19, 4, null, "group", "jackson-dataformat-cbor"), core);
        Jackson.requireFit(new Version(2, 18, 0, null, "group", "jackson-dataformat-cbor"), core);
        final Version newer = new Version(2, 20, 0, null, "group", "jackson-dataformat-cbor");
        Jackson.requireFit(newer, Version.unknownVersion());
        assertEquals("the class path has jackson-dataformat-cbor 2.20.0, which cannot run on the older jackson-core"
            + " 2.19.1; import com.fasterxml.jackson:jackson-bom first in dependencyManagement, and set no version of a"
            + " single module", assertThrows(RaftException.class, () -> Jackson.requireFit(newer, core)).getMessage());
    }

    @Test
    void annotationsNeedANewerOne() {
        Jackson.requireForAnnotations(found(18, 18), "Add");
        assertEquals("the class path has jackson-databind 2.17.1, Balsa needs 2.18 or newer for the annotations within"
            + " Add" + ADVICE,
            assertThrows(RaftException.class, () -> Jackson.requireForAnnotations(found(17, 17), "Add")).getMessage());
    }

    @Test
    void factoriesShareNoCache() {
        assertNotSame(Jackson.types().constructType(Add.class), Jackson.types().constructType(Add.class));
        assertNotSame(Jackson.types().constructType(Add.class), TypeFactory.defaultInstance().constructType(Add.class));
    }
}
