package io.balsa.kv.store;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

import io.balsa.kv.data.Digest;
import io.balsa.kv.data.KvReply;
import org.agrona.collections.Long2ObjectHashMap;

/** Holds all users at one moment, as part of the replicated state, and decides what a caller may do. Immutable. */
public final class Users {
    /** The users of a store in which they were never changed. They appear in no snapshot and in no digest. */
    public static final Users INITIAL = new Users(0, List.of(User.DEFAULT));
    /** Knows no caller but a holder of the cluster key. No store has these users. */
    public static final Users NOBODY = new Users(-1, List.of());
    public static final int MAX_USERS = 4_096;
    public static final KvReply.Failure NOAUTH = new KvReply.Failure(KvReply.Code.NOAUTH, "Authentication required.");

    private final long version;
    private final SortedMap<String, User> byName = new TreeMap<>();
    private final Long2ObjectHashMap<User> byId = new Long2ObjectHashMap<>();
    private final long digest;

    Users(long version, Collection<User> users) {
        this.version = version;
        for (final User user : users) {
            byName.put(user.name(), user);
            byId.put(user.id(), user);
        }
        digest = Digest.of(version, Digest.of(UsersFormat.bytes(byName.values())));
    }

    /** Returns how often the users were changed. */
    public long version() {
        return version;
    }

    /** Tells whether the users were never changed. */
    public boolean isInitial() {
        return version == 0;
    }

    long digest() {
        return digest;
    }

    /** Returns the users in the order of their names. */
    public List<User> all() {
        return List.copyOf(byName.values());
    }

    public Optional<User> named(String name) {
        return Optional.ofNullable(byName.get(name));
    }

    /** Returns the first user, by name, that is on and accepts any password. */
    public Optional<User> firstWithoutPassword() {
        return byName.values().stream().filter(user -> user.enabled() && user.nopass()).findFirst();
    }

    /** Returns a disabled user without rights or passwords, whose id is {@code version + 1}. It adds no user. */
    public User blank(String name) {
        return new User(version + 1, name, false, false, false, Set.of(), Passwords.NONE);
    }

    /**
     * Returns the caller's user; null when it is deleted, is off, or needs a password and does not have the caller's. A
     * holder of the cluster key always gets the constant {@code User.DEFAULT}, however the default user was changed.
     */
    public User of(Caller caller) {
        if (caller.holdsKey()) {
            return User.DEFAULT;
        }
        final User user = byId.get(caller.user());
        return user != null && user.enabled() && (user.nopass() || user.passwords().hasTag(caller.password()))
            ? user : null;
    }

    /**
     * Tells whether a caller counts as authenticated, which means that {@code of} finds its user. An anonymous caller
     * always does while the users were never changed.
     */
    public boolean knows(Caller caller) {
        return (isInitial() && caller.isAnonymous()) || of(caller) != null;
    }

    /**
     * Tells whether the caller is authenticated and may use {@code right}. An anonymous caller has all rights while the
     * users were never changed.
     */
    public boolean allows(Caller caller, Right right) {
        if (isInitial() && caller.isAnonymous()) {
            return true;
        }
        final User user = of(caller);
        return user != null && user.may(right);
    }

    /** Returns why a caller may not run a command, or null. */
    public KvReply.Failure refusal(Caller caller, Command command) {
        final Right lacking = lacking(caller, command);
        return lacking == null ? null : refusal(caller, lacking, command.name());
    }

    /** Returns a right that a command needs and the caller lacks, or null. */
    public Right lacking(Caller caller, Command command) {
        if (!command.isRead() && !allows(caller, Right.WRITE)) {
            return Right.WRITE;
        }
        return (command.isRead() || command.needs(Needs.READ_RIGHT)) && !allows(caller, Right.READ) ? Right.READ : null;
    }

    /**
     * Tells whether a caller may open and close sessions, which takes the right to write or to read. Reads go through
     * the log at times, and then need a session too.
     */
    public boolean allowsSessions(Caller caller) {
        return allows(caller, Right.WRITE) || allows(caller, Right.READ);
    }

    /**
     * Returns, in Redis' words, why a caller lacks the right that a command needs. It never returns null: the error is
     * NOAUTH if the caller has no valid user, and otherwise NOPERM.
     */
    public KvReply.Failure refusal(Caller caller, Right right, String command) {
        final User user = of(caller);
        return user == null ? NOAUTH : new KvReply.Failure(KvReply.Code.NOPERM, user.rights().contains(right)
            ? "No permissions to access a key"
            : "User " + user.name() + " has no permissions to run the '" + command.toLowerCase(Locale.ROOT)
                + "' command");
    }

    /**
     * Returns the users after a change, or this instance if the change was made for another version or is impossible. A
     * change is impossible if it leaves more than {@code MAX_USERS} users, or two with one id.
     */
    Users after(UsersChange change) {
        if (change.version() != version) {
            return this;
        }
        final Map<String, User> next = new TreeMap<>(byName);
        change.deleted().forEach(next::remove);
        change.set().forEach(user -> next.put(user.name(), user));
        final boolean canBeRestored =
            next.size() <= MAX_USERS
                && next.values().stream().mapToLong(User::id).distinct().count() == next.size();
        return canBeRestored ? new Users(version + 1, next.values()) : this;
    }

    /**
     * Tells whether every user that {@code change} deletes is absent, and every user that it sets is present and equal.
     * The versions are not compared.
     */
    public boolean reflects(UsersChange change) {
        return change.deleted().stream().noneMatch(byName::containsKey)
            && change.set().stream().allMatch(user -> user.equals(byName.get(user.name())));
    }
}
