package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.BitSet;

import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that run side by side get different ports, though none has opened its own yet. */
@Tag("system")
final class FreePortsTest {
    private final BitSet given = new BitSet();

    @Test
    void twoJvmsNeverGetTheSamePort() throws Exception {
        final URL[] testKit = {FreePorts.class.getProtectionDomain().getCodeSource().getLocation()};
        // A second copy of the class shares only the sockets with the first, as another JVM does.
        try (URLClassLoader loader = new URLClassLoader(testKit, ClassLoader.getPlatformClassLoader())) {
            final Method other = loader.loadClass(FreePorts.class.getName()).getMethod("neighbours", int.class);
            for (int draw = 0; draw < 100; draw++) {
                take(FreePorts.neighbours(3), 3);
                take((int) other.invoke(null, 3), 3);
            }
        }
        assertEquals(600, given.cardinality());
    }

    @Test
    void aRunMayBeLongerThanABlock() {
        take(FreePorts.neighbours(130), 130);
        take(FreePorts.neighbours(2), 2);
        assertEquals(132, given.cardinality());
    }

    private void take(int first, int count) {
        assertTrue(given.get(first, first + count).isEmpty(), "port " + first + " was given twice");
        given.set(first, first + count);
    }
}
