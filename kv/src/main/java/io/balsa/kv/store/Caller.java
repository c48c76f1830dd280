package io.balsa.kv.store;

/**
 * Says for whom a request is executed. It holds no rights: those are looked up each time, so that a change reaches
 * connections that are open.
 *
 * @param user     the {@link User#id}
 * @param password the {@link Passwords#tag} of the password that the client gave; 0 where it needed none
 */
public record Caller(long user, long password) {
    /** A client that has not authenticated. It is the default user for as long as that one needs no password. */
    public static final Caller ANONYMOUS = new Caller(0, 0);
    /** A node or an operator that has proved to hold the cluster key, and has all rights. */
    public static final Caller KEY_HOLDER = new Caller(-1, 0);

    /** Tells whether this equals {@code ANONYMOUS}. The default user with a password is not anonymous. */
    public boolean isAnonymous() {
        return user == 0 && password == 0;
    }

    public boolean holdsKey() {
        return user == KEY_HOLDER.user;
    }

    /**
     * Returns the ID of the user whose sessions this caller opens and uses. Key holders share those of the default
     * user, whose ID is 0.
     */
    public long owner() {
        return Math.max(0, user);
    }
}
