package io.balsa.aeron;

import java.lang.module.ModuleDescriptor.Version;
import java.util.Optional;

import io.balsa.raft.spi.TransportException;
import org.jspecify.annotations.NullMarked;

/** Refuses versions of Agrona and Aeron that would fail later with a {@link NoSuchMethodError}. */
@NullMarked
public final class LibraryVersions {
    /** The version of Agrona that {@link #OLDEST_AERON} is built on. */
    private static final String OLDEST_AGRONA = "2.4.1";
    private static final String OLDEST_AERON = "1.51.0";
    /**
     * The first version that lacks a driver setting which Balsa needs. A driver that bypassed Balsa's sockets would
     * also bypass encryption.
     */
    private static final String TOO_NEW_AERON = "1.52";
    private static final String ADVICE = "; import io.balsa:bom first in dependencyManagement";

    private LibraryVersions() {
    }

    /**
     * Checks the versions that the libraries' manifests name. A library that was merged into another jar has lost its
     * manifest, and passes.
     *
     * @throws TransportException with the version found and the version needed
     */
    public static void require() {
        require(versionOf("org.agrona.DirectBuffer", "Agrona"), versionOf("io.aeron.Aeron", "Aeron"),
            versionOf("io.aeron.driver.MediaDriver", "Aeron"));
    }

    /**
     * Checks the versions of Agrona, Aeron's client and Aeron's driver, and skips an empty one. It throws if one is too
     * old, if client and driver differ, or if Aeron is {@code TOO_NEW_AERON} or later.
     */
    static void require(Optional<String> agrona, Optional<String> client, Optional<String> driver) {
        agrona.ifPresent(found -> requireAtLeast("org.agrona:agrona", found, OLDEST_AGRONA, " or newer"));
        client.ifPresent(found -> requireAtLeast("io.aeron:aeron-client", found, OLDEST_AERON, ""));
        driver.ifPresent(found -> requireAtLeast("io.aeron:aeron-driver", found, OLDEST_AERON, ""));
        if (client.isPresent() && driver.isPresent() && !client.equals(driver)) {
            throw new TransportException("the class path has aeron-client " + client.get() + " and aeron-driver "
                + driver.get() + ", which must be of one version" + ADVICE);
        }
        driver.or(() -> client).filter(found -> compare(found, TOO_NEW_AERON).orElse(-1) >= 0).ifPresent(found -> {
            throw new TransportException("the class path has Aeron " + found + ", Balsa needs " + OLDEST_AERON
                + " or a later one before " + TOO_NEW_AERON + ADVICE);
        });
    }

    /**
     * Throws if the version {@code found} is below {@code oldest}; one that does not begin with a number passes. The
     * text {@code wanted} only follows {@code oldest} in the message.
     */
    private static void requireAtLeast(String library, String found, String oldest, String wanted) {
        if (compare(found, oldest).orElse(0) < 0) {
            throw new TransportException(
                "the class path has " + library + " " + found + ", Balsa needs " + oldest + wanted + ADVICE);
        }
    }

    /** Compares two versions as {@code compareTo} does. Returns empty if {@code found} does not begin with a number. */
    private static Optional<Integer> compare(String found, String other) {
        return Optional.of(found.replaceFirst("[^0-9.].*", "")).filter(numbers -> numbers.matches("\\d.*"))
            .map(numbers -> Version.parse(numbers).compareTo(Version.parse(other)));
    }

    /**
     * Returns the version in the manifest of the jar that holds {@code className}, or empty if the manifest has no
     * version or another title than {@code title}. It throws a {@code TransportException} if the class is missing.
     */
    static Optional<String> versionOf(String className, String title) {
        try {
            return Optional.of(Class.forName(className, false, LibraryVersions.class.getClassLoader()).getPackage())
                .filter(found -> title.equals(found.getImplementationTitle())).map(Package::getImplementationVersion);
        } catch (ClassNotFoundException e) {
            throw new TransportException("the class path lacks " + className + "; add all dependencies of"
                + " io.balsa:transport-aeron", e);
        }
    }
}
