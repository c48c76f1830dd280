package io.balsa.kv.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes and reads users, in the numbers and bytes of {@link KvSnapshot}.
 * <pre>
 *   users:   version  count  user ...                       in the order of their names
 *   change:  version  count  user ...  count  name ...      those set, those deleted
 *   user:    id  name  flags  iterations  salt  count  hash ...
 *   flags:   the sum of read 1, write 2, admin 4, on 8, nopass 16, all keys 32
 * </pre>
 */
final class UsersFormat {
    private static final int ENABLED = 8;
    private static final int NOPASS = 16;
    private static final int ALL_KEYS = 32;
    private static final HexFormat HEX = HexFormat.of();

    private interface Content {
        void writeTo(SnapshotOutput out) throws IOException;
    }

    private UsersFormat() {
    }

    /** Returns the count and the users in the collection's order, without a version. */
    static byte[] bytes(Collection<User> users) {
        return written(out -> write(users, out));
    }

    static byte[] bytes(UsersChange change) {
        return written(out -> {
            out.number(change.version());
            write(change.set(), out);
            out.number(change.deleted().size());
            for (final String name : change.deleted()) {
                out.bytes(name.getBytes(US_ASCII));
            }
        });
    }

    private static byte[] written(Content content) {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            content.writeTo(new SnapshotOutput(bytes));
        } catch (IOException e) {
            throw new IllegalStateException("memory takes every write", e);
        }
        return bytes.toByteArray();
    }

    static void write(Users users, SnapshotOutput out) throws IOException {
        out.number(users.version());
        write(users.all(), out);
    }

    private static void write(Collection<User> users, SnapshotOutput out) throws IOException {
        out.number(users.size());
        for (final User user : users) {
            out.number(user.id());
            out.bytes(user.name().getBytes(US_ASCII));
            out.number(user.rights().stream().mapToLong(right -> right.bit).sum() + (user.enabled() ? ENABLED : 0)
                + (user.nopass() ? NOPASS : 0) + (user.allKeys() ? ALL_KEYS : 0));
            out.number(user.passwords().iterations());
            out.bytes(HEX.parseHex(user.passwords().salt()));
            out.number(user.passwords().hashes().size());
            for (final String hash : user.passwords().hashes()) {
                out.bytes(HEX.parseHex(hash));
            }
        }
    }

    /** Reads the users of a snapshot. Throws if their version is below 1, or the default user is missing. */
    static Users read(SnapshotInput in) throws IOException {
        final long version = in.number();
        final List<User> users = users(in, version);
        if (version < 1 || users.stream().noneMatch(user -> user.id() == 0)) {
            throw in.damaged("its users lack a version or the default user");
        }
        return new Users(version, users);
    }

    /** Reads a change, which must be all that is left of {@code in}. Throws if it deletes the default user. */
    static UsersChange readChange(SnapshotInput in) throws IOException {
        final long version = in.number();
        final List<User> set = users(in, version + 1);
        final List<String> deleted = new ArrayList<>();
        for (int left = in.count("users", Users.MAX_USERS); left > 0; left--) {
            deleted.add(name(in));
        }
        if (deleted.contains(User.DEFAULT_NAME)) {
            throw in.damaged("the default user is deleted");
        }
        in.requireEnd();
        return new UsersChange(version, set, deleted);
    }

    /**
     * Reads a count and that many users. Throws unless their names ascend, their ids are distinct and from 0 to
     * {@code highestId}, and the id 0 goes with the default user's name and no other.
     */
    private static List<User> users(SnapshotInput in, long highestId) throws IOException {
        final List<User> users = new ArrayList<>();
        final Set<Long> ids = new HashSet<>();
        for (int left = in.count("users", Users.MAX_USERS); left > 0; left--) {
            final long id = in.number();
            final String name = name(in);
            if (id < 0 || id > highestId || !ids.add(id) || (id == 0) != name.equals(User.DEFAULT_NAME)
                || (!users.isEmpty() && users.getLast().name().compareTo(name) >= 0)) {
                throw in.damaged("user " + name + " is out of order, or cannot have the id " + id);
            }
            final int flags = in.count("as the flags of a user", 2 * ALL_KEYS - 1);
            users.add(new User(id, name, (flags & ENABLED) != 0, (flags & NOPASS) != 0, (flags & ALL_KEYS) != 0,
                Stream.of(Right.values()).filter(right -> (flags & right.bit) != 0).collect(Collectors.toSet()),
                passwords(in)));
        }
        return users;
    }

    private static String name(SnapshotInput in) throws IOException {
        final String name = new String(in.bytes(), US_ASCII);
        if (!User.isName(name)) {
            throw in.damaged("a user has no valid name");
        }
        return name;
    }

    /** Reads iterations, salt and hashes. With 0 iterations, there must be neither a salt nor a hash. */
    private static Passwords passwords(SnapshotInput in) throws IOException {
        final int iterations = in.count("iterations", Passwords.MAX_ITERATIONS);
        final String salt = hex(in, iterations == 0 ? 0 : Passwords.SALT_BYTES);
        final List<String> hashes = new ArrayList<>();
        for (int left = in.count("passwords", iterations == 0 ? 0 : Passwords.MAX_PASSWORDS); left > 0; left--) {
            hashes.add(hex(in, Passwords.HASH_BYTES));
        }
        return new Passwords(iterations, salt, hashes);
    }

    /** Reads a byte string, which must have {@code length} bytes, and returns it in hexadecimal. */
    private static String hex(SnapshotInput in, int length) throws IOException {
        final byte[] bytes = in.bytes();
        if (bytes.length != length) {
            throw in.damaged("a salt or hash has " + bytes.length + " bytes, expected " + length);
        }
        return HEX.formatHex(bytes);
    }
}
