package io.balsa.mmap;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.spi.RaftException;

/**
 * What the JVM must allow. Chronicle Queue without these flags falls back to reading only and says so in a log line
 * that is easily missed; a node must not start like that.
 */
final class JvmFlags {
    /** JDK 23 to 25 warn at most, unless they are told otherwise. */
    private static final int LAST_TO_ALLOW_UNSAFE = 25;
    private static final int FIRST_TO_WARN_OF_UNSAFE = 24;

    private JvmFlags() {
    }

    static void check() {
        final Module base = Object.class.getModule();
        final Module ours = JvmFlags.class.getModule();
        final List<String> missing = new ArrayList<>();
        if (!base.isExported("sun.nio.ch", ours)) {
            missing.add("--add-exports java.base/sun.nio.ch=ALL-UNNAMED");
        }
        if (!base.isOpen("java.lang.reflect", ours)) {
            missing.add("--add-opens java.base/java.lang.reflect=ALL-UNNAMED");
        }
        if (!base.isOpen("jdk.internal.misc", ours)) {
            missing.add("--add-opens java.base/jdk.internal.misc=ALL-UNNAMED");
        }
        if (!missing.isEmpty()) {
            if (!base.isExported("jdk.internal.ref", ours)) { // works without it, but Chronicle Queue prints a warning
                missing.add("--add-exports java.base/jdk.internal.ref=ALL-UNNAMED");
            }
            // With these the JVM prints no warning, and one that refuses sun.misc.Unsafe needs no second attempt.
            missing.add("--enable-native-access=ALL-UNNAMED");
            if (Runtime.version().feature() >= FIRST_TO_WARN_OF_UNSAFE) {
                missing.add("--sun-misc-unsafe-memory-access=allow");
            }
            throw new RaftException("the memory-mapped log needs JVM flags that are missing; start java with: "
                + String.join(" ", missing));
        }
        requireUnsafe();
    }

    /** Chronicle Queue reads and writes its mappings with this class, which newer JDKs refuse, and later ones lack. */
    private static void requireUnsafe() {
        if (Runtime.version().feature() <= LAST_TO_ALLOW_UNSAFE
            && !"deny".equals(System.getProperty("sun.misc.unsafe.memory.access"))) {
            return; // the JVM would warn of this very call
        }
        try {
            final Class<?> unsafe = Class.forName("sun.misc.Unsafe");
            final Field instance = unsafe.getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            unsafe.getMethod("arrayBaseOffset", Class.class).invoke(instance.get(null), byte[].class);
        } catch (final ReflectiveOperationException refused) {
            throw new RaftException("the memory-mapped log needs sun.misc.Unsafe, which Java "
                + Runtime.version().feature()
                + " refuses here; start java with --sun-misc-unsafe-memory-access=allow, or where it does not know that"
                + " flag, take JDK 25 or 21", refused);
        }
    }
}
