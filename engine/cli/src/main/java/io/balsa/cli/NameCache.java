package io.balsa.cli;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.Properties;

/**
 * Shortens the time for which the JVM keeps the answers of the name service, unless the user has set it. A recreated
 * pod's name is unknown for a moment, and then has a new address.
 */
final class NameCache {
    private static final String UNKNOWN_TTL = "networkaddress.cache.negative.ttl";
    /** Stands in every JDK's {@code java.security}, where it overrides the system property for the same purpose. */
    private static final String JDK_UNKNOWN_SECONDS = "10";

    private NameCache() {
    }

    /** Takes effect only before the JVM's first lookup. */
    static void shorten() {
        System.getProperties().putIfAbsent("sun.net.inetaddr.ttl", "5");
        if (JDK_UNKNOWN_SECONDS.equals(Security.getProperty(UNKNOWN_TTL)) && !isInUsersFile(UNKNOWN_TTL)) {
            Security.setProperty(UNKNOWN_TTL, System.getProperty("sun.net.inetaddr.negative.ttl", "1"));
        }
    }

    /** Returns whether the file of {@code -Djava.security.properties} sets the property. */
    private static boolean isInUsersFile(String property) {
        final String place = System.getProperty("java.security.properties", "").replaceFirst("^=", "");
        if (place.isEmpty()) {
            return false;
        }
        try (InputStream in =
            Files.newInputStream(place.startsWith("file:") ? Path.of(URI.create(place)) : Path.of(place))) {
            final Properties settings = new Properties();
            settings.load(in);
            return settings.containsKey(property);
        } catch (IOException | IllegalArgumentException unreadable) {
            return false;
        }
    }
}
