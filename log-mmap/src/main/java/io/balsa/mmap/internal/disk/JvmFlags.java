package io.balsa.mmap.internal.disk;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.balsa.raft.spi.RaftException;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Checks that the JVM has the flags that the log needs. Without them Chronicle Queue falls back to reading only, and
 * says so in a log line that is easily missed. On the module path the flags name the libraries' modules.
 */
public final class JvmFlags {
    /** The last JDK that allows memory access by {@code sun.misc.Unsafe} by default, with at most a warning. */
    private static final int LAST_TO_ALLOW_UNSAFE = 25;
    private static final String UNNAMED = "ALL-UNNAMED";
    /** Loads the native part of Chronicle's calls of the C library. */
    private static final String NATIVE_MODULE = "org.jnrproject.jffi";
    private static final String TRANSPORT_MODULE = "io.balsa.aeron";
    private static final List<String> USED_BY_LIBRARIES =
        List.of("org.slf4j.Logger", "org.objectweb.asm.ClassWriter", "sun.misc.Unsafe");

    private JvmFlags() {
    }

    /**
     * Throws a {@link RaftException} on Windows, if a required flag is missing, or if the JVM refuses
     * {@code sun.misc.Unsafe}.
     */
    public static void check() {
        Platform.CURRENT.requireSupported();
        // A class literal loads the class without initialising it, which would fail without the flags.
        final Module base = Object.class.getModule();
        final Module agrona = UnsafeBuffer.class.getModule();
        final Module chronicle = ChronicleVersions.checked(ChronicleLibrary::modules).getFirst();
        final Set<Module> libraries = new LinkedHashSet<>(List.of(agrona));
        libraries.addAll(ChronicleLibrary.modules());
        final String to = namesOf(libraries);
        final List<String> missing = new ArrayList<>();
        if (!base.isExported("sun.nio.ch", chronicle)) {
            missing.add("--add-exports java.base/sun.nio.ch=" + to);
        }
        if (!base.isOpen("java.lang.reflect", chronicle)) {
            missing.add("--add-opens java.base/java.lang.reflect=" + to);
        }
        if (!base.isOpen("jdk.internal.misc", agrona)) {
            missing.add("--add-opens java.base/jdk.internal.misc=" + to);
        }
        // The libraries are automatic modules, which cannot require the modules that they use.
        if (chronicle.isNamed() && !USED_BY_LIBRARIES.stream().allMatch(JvmFlags::isPresent)) {
            missing.add("--add-modules ALL-MODULE-PATH,ALL-DEFAULT");
        }
        if (!missing.isEmpty()) {
            // It works without this one, but Chronicle Queue prints a warning.
            if (!base.isExported("jdk.internal.ref", chronicle)) {
                missing.add("--add-exports java.base/jdk.internal.ref=" + to);
            }
            // The transport works without this one, but takes a system call for each datagram.
            missing.add("--add-opens java.base/sun.nio.ch=" + nameIfPresent(TRANSPORT_MODULE));
            // With these the JVM prints no warning, and one that refuses sun.misc.Unsafe needs no second attempt.
            missing.add("--enable-native-access=" + nameIfPresent(NATIVE_MODULE));
            missing.add("--sun-misc-unsafe-memory-access=allow");
            throw new RaftException("the memory-mapped log needs JVM flags that are missing; start java with: "
                + String.join(" ", missing));
        }
        requireUnsafe();
    }

    private static String nameIfPresent(String module) {
        return ModuleLayer.boot().findModule(module).isPresent() ? module : UNNAMED;
    }

    private static boolean isPresent(String className) {
        try {
            Class.forName(className, false, JvmFlags.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    private static String namesOf(Set<Module> modules) {
        return modules.stream().map(module -> module.isNamed() ? module.getName() : UNNAMED).distinct()
            .collect(Collectors.joining(","));
    }

    /** Throws if the JVM lacks or refuses {@code sun.misc.Unsafe}, with which Chronicle Queue accesses its mappings. */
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
                + " flag, take JDK 25", refused);
        }
    }
}
