package io.balsa.typed.internal.codec;

import java.util.List;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.cfg.PackageVersion;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.datatype.jdk8.Jdk8TypeModifier;
import io.balsa.raft.spi.RaftException;

/** Checks that the Jackson on the class path is new enough, since the program's own build often sets its version. */
public final class Jackson {
    private static final int OLDEST_MINOR = 13;
    /** Older releases refuse or misread stored records whose annotations do more than rename. */
    private static final int OLDEST_MINOR_FOR_ANNOTATIONS = 18;
    private static final Version CORE = com.fasterxml.jackson.core.json.PackageVersion.VERSION;
    private static final Version CBOR = com.fasterxml.jackson.dataformat.cbor.PackageVersion.VERSION;
    private static final List<Version> FOUND = List.of(PackageVersion.VERSION, CORE);

    private Jackson() {
    }

    /**
     * Returns a factory that resolves types as the former form does, which knows {@code Optional}. It has a cache of
     * its own, so keep it out of static fields: it would hold the program's classes and their loader.
     *
     * @throws RaftException when Jackson is too old for any type, or for its CBOR module
     */
    public static TypeFactory types() {
        require(FOUND);
        requireFit(CBOR, CORE);
        return TypeFactory.defaultInstance().withModifier(new Jdk8TypeModifier());
    }

    /** Returns whether Jackson's parsers are of release 2.{@code minor} or newer. */
    public static boolean parsersAreAtLeast(int minor) {
        return CORE.getMinorVersion() >= minor;
    }

    static void require(List<Version> found) {
        require(found, OLDEST_MINOR, "");
    }

    /** A newer CBOR module fails to link only at its first use, which may be the replay of an old command. */
    static void requireFit(Version cbor, Version core) {
        if (!core.isUnknownVersion() && cbor.getMinorVersion() > core.getMinorVersion()) {
            throw new RaftException("the class path has " + cbor.getArtifactId() + " " + cbor + ", which cannot run on"
                + " the older " + core.getArtifactId() + " " + core + "; import com.fasterxml.jackson:jackson-bom"
                + " first in dependencyManagement, and set no version of a single module");
        }
    }

    public static void requireForAnnotations(String type) {
        requireForAnnotations(FOUND, type);
    }

    static void requireForAnnotations(List<Version> found, String type) {
        require(found, OLDEST_MINOR_FOR_ANNOTATIONS, " for the annotations within " + type);
    }

    /** {@code purpose} is inserted into the message, and is empty or begins with a space. */
    private static void require(List<Version> found, int minor, String purpose) {
        for (final Version version : found) {
            if (!version.isUnknownVersion() && version.getMinorVersion() < minor) {
                throw new RaftException("the class path has " + version.getArtifactId() + " " + version
                    + ", Balsa needs 2." + minor + " or newer" + purpose
                    + "; import a newer com.fasterxml.jackson:jackson-bom first in dependencyManagement");
            }
        }
    }
}
