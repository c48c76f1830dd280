package io.balsa.aeron.shared;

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
    private static final String AGRONA_ADVICE = "; import io.balsa:bom first in dependencyManagement";
    private static final String AERON_ADVICE = "; to keep your Aeron, exclude io.balsa:transport-aeron and add"
        + " io.balsa:transport-aeron-shaded, or else declare aeron-client and aeron-driver " + OLDEST_AERON;
    /** The build of {@code transport-aeron-shaded} rewrites this name to {@link #RELOCATED_CLIENT}. */
    private static final String CLIENT = "io.aeron.Aeron";
    private static final String RELOCATED_CLIENT = "io.balsa.aeron.internal.shaded.Aeron";

    private LibraryVersions() {
    }

    /**
     * Checks the versions that the libraries' manifests name. A library that was merged into another jar has lost its
     * manifest, and passes, as does the Aeron in {@code transport-aeron-shaded}.
     *
     * @throws TransportException with the version found and the version needed, or if {@code transport-aeron} hides
     *                            {@code transport-aeron-shaded}
     */
    public static void require() {
        refuseHiddenShadedJar();
        require(versionOf("org.agrona.DirectBuffer", "Agrona"), versionOf(CLIENT, "Aeron"),
            versionOf("io.aeron.driver.MediaDriver", "Aeron"));
    }

    /**
     * Checks the versions of Agrona, Aeron's client and Aeron's driver, and skips an empty one. It throws if one is too
     * old, if client and driver differ, or if Aeron is {@code TOO_NEW_AERON} or later.
     */
    static void require(Optional<String> agrona, Optional<String> client, Optional<String> driver) {
        agrona
            .ifPresent(found -> requireAtLeast("org.agrona:agrona", found, OLDEST_AGRONA, " or newer" + AGRONA_ADVICE));
        client.ifPresent(found -> requireAtLeast("io.aeron:aeron-client", found, OLDEST_AERON, AERON_ADVICE));
        driver.ifPresent(found -> requireAtLeast("io.aeron:aeron-driver", found, OLDEST_AERON, AERON_ADVICE));
        if (client.isPresent() && driver.isPresent() && !client.equals(driver)) {
            throw new TransportException("the class path has aeron-client " + client.get() + " and aeron-driver "
                + driver.get() + ", which must be of one version" + AERON_ADVICE);
        }
        driver.or(() -> client).filter(found -> compare(found, TOO_NEW_AERON).orElse(-1) >= 0).ifPresent(found -> {
            throw new TransportException("the class path has Aeron " + found + ", Balsa needs " + OLDEST_AERON
                + " or a later one before " + TOO_NEW_AERON + AERON_ADVICE);
        });
    }

    /**
     * Throws if the shaded jar is present and this class comes from the plain one. The transport would then run on the
     * application's Aeron, whose version is unknown in a merged jar.
     */
    private static void refuseHiddenShadedJar() {
        if (!CLIENT.equals(RELOCATED_CLIENT)
            && LibraryVersions.class.getResource("/" + RELOCATED_CLIENT.replace('.', '/') + ".class") != null) {
            throw new TransportException("the class path has transport-aeron before transport-aeron-shaded; exclude"
                + " io.balsa:transport-aeron from each dependency that brings it");
        }
    }

    /**
     * Throws if the version {@code found} is below {@code oldest}; one that does not begin with a number passes. The
     * text {@code advice} only follows {@code oldest} in the message.
     */
    private static void requireAtLeast(String library, String found, String oldest, String advice) {
        if (compare(found, oldest).orElse(0) < 0) {
            throw new TransportException(
                "the class path has " + library + " " + found + ", Balsa needs " + oldest + advice);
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
