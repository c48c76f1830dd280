package io.balsa.kv.store;

import java.util.Set;
import java.util.regex.Pattern;

/**
 * Describes one user of the store.
 *
 * @param id      never given twice, so a user that is made again inherits neither sessions nor connections
 * @param nopass  whether any password is accepted
 * @param allKeys whether the user has the pattern {@code ~*}; without it, no key can be read or written
 */
public record User(long id, String name, boolean enabled, boolean nopass, boolean allKeys, Set<Right> rights,
                   Passwords passwords) {
    public static final String DEFAULT_NAME = "default";
    /** The default user until it is changed. */
    static final User DEFAULT = new User(0, DEFAULT_NAME, true, true, true, Set.of(Right.values()), Passwords.NONE);
    private static final Pattern NAME = Pattern.compile("[!-~]{1,128}");

    public User {
        rights = Set.copyOf(rights);
    }

    /** Tells whether a user may have this name: 1 to 128 visible ASCII characters. */
    public static boolean isName(String text) {
        return NAME.matcher(text).matches();
    }

    /**
     * Tells whether the user has {@code right}. READ and WRITE also require {@code allKeys}. The method ignores
     * {@code enabled}.
     */
    public boolean may(Right right) {
        return rights.contains(right) && (allKeys || right == Right.ADMIN);
    }
}
