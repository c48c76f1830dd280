package io.balsa.aeron.shared;

import java.util.Locale;
import java.util.Set;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import org.jspecify.annotations.NullMarked;

/**
 * Says what the holders of one {@link ClientKey} may do. Holds no secret.
 *
 * @param name        the key's name in {@link ClientKeys}
 * @param groupPrefix the rights hold for the groups whose names begin with this; empty for all groups
 */
@NullMarked
public record ClientGrant(String name, Set<Right> rights, String groupPrefix) {
    /** Grants every right. It applies to all clients of a port without keys, which only this host can reach. */
    public static final ClientGrant WITHOUT_KEYS = new ClientGrant("loopback", Set.of(Right.values()), "");

    /** One kind of request. No right includes another. */
    public enum Right {
        /** Allows reading the state. */
        QUERY,
        /** Allows submitting commands. */
        SUBMIT,
        /** Allows status requests, membership changes, leadership transfers and taking snapshots. */
        ADMIN,
        /** Allows fetching a copy of the whole state. */
        BACKUP,
        /** Allows reading the applied commands. */
        FEED;

        /** Returns the word for this right in {@link ClientKeys}. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public ClientGrant {
        rights = Set.copyOf(rights);
    }

    /** Returns whether the key has this right in this group. */
    public boolean allows(Right right, String group) {
        return rights.contains(right) && group.startsWith(groupPrefix);
    }
}
