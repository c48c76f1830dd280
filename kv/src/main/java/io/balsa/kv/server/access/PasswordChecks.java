package io.balsa.kv.server.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.random.RandomGenerator;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

import io.balsa.kv.resp.KeyProof;
import io.balsa.kv.server.Protection;
import io.balsa.kv.server.net.Origin;
import io.balsa.kv.server.net.RareWarning;
import io.balsa.kv.server.net.SlowWork;
import io.balsa.kv.store.Caller;
import io.balsa.kv.store.Passwords;
import io.balsa.kv.store.User;
import io.balsa.kv.store.Users;

/**
 * Hashes and checks passwords, and slows guessing down. For threads that may wait.
 *
 * <p>Attempts from one address for one name take turns, and a wrong one keeps its turn for a pause, so more connections
 * give no more guesses. Each address has one hash under way at most, so a flood delays other addresses by one hash. A
 * password that was right once is recognised without the slow hash.
 */
public final class PasswordChecks {
    private record Target(String network, String name) {
    }

    private final Protection.Costs costs;
    private final RandomGenerator random;
    private final SlowWork hashing = new SlowWork("resp-passwords");
    private final KeyedLock<Target> attempts = new KeyedLock<>();
    private final KeyedLock<String> networks = new KeyedLock<>();
    private final RareWarning failures = new RareWarning();
    private final byte[] secret = new byte[Passwords.HASH_BYTES];
    /** The slow hashes of right passwords, by a fast hash under {@link #secret}. */
    private final Map<String, String> recognised = new ConcurrentHashMap<>();

    PasswordChecks(Protection.Costs costs, RandomGenerator random) {
        this.costs = costs;
        this.random = random;
        random.nextBytes(secret);
    }

    /** Returns the passwords with a salt, a new one if they have none. */
    Passwords salted(Passwords passwords) {
        if (!passwords.salt().isEmpty()) {
            return passwords;
        }
        final byte[] salt = new byte[Passwords.SALT_BYTES];
        random.nextBytes(salt);
        return new Passwords(costs.iterations(), HexFormat.of().formatHex(salt), List.of());
    }

    String hash(Passwords salted, String password, long deadlineNs) throws TimeoutException {
        return hashing.run(() -> pbkdf2(salted, password), deadlineNs);
    }

    /** Returns who has this name and password. An unknown name takes as long as a wrong password. */
    public Optional<Caller> check(Users users, String name, String password, Origin origin, long deadlineNs)
        throws TimeoutException {
        final Optional<User> user = users.named(name).filter(User::enabled);
        if (user.isPresent() && user.get().nopass()) {
            return Optional.of(new Caller(user.get().id(), 0));
        }
        final Passwords passwords = salted(user.map(User::passwords).orElse(Passwords.NONE));
        return attempts.withLock(new Target(origin.network(), name), deadlineNs, () -> {
            Optional<String> hash = Optional.empty();
            try {
                hash = matching(passwords, password, origin, deadlineNs);
                return hash.map(right -> new Caller(user.orElseThrow().id(), Passwords.tag(right)));
            } finally {
                if (hash.isEmpty()) { // also after a timeout, which shows that the password was not recognised
                    penalise(origin);
                }
            }
        });
    }

    private Optional<String> matching(Passwords passwords, String password, Origin origin, long deadlineNs)
        throws TimeoutException {
        final String fast =
            HexFormat.of().formatHex(KeyProof.hmac(secret, (passwords.salt() + password).getBytes(UTF_8)));
        final String known = recognised.get(fast);
        final String hash = known != null ? known
            : networks.withLock(origin.network(), deadlineNs, () -> hash(passwords, password, deadlineNs));
        if (!passwords.contains(hash)) {
            return Optional.empty();
        }
        if (recognised.size() > Users.MAX_USERS * Passwords.MAX_PASSWORDS) {
            recognised.clear();
        }
        recognised.put(fast, hash);
        return Optional.of(hash);
    }

    /** Logs a failed login and waits. The name is left out, since it may be a password in the wrong place. */
    private void penalise(Origin origin) {
        failures.log(System.nanoTime(), "a login from " + origin.network() + " failed; its attempts are slowed down. "
            + "Look for a client with an old password");
        try {
            Thread.sleep(costs.pause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static String pbkdf2(Passwords salted, String password) {
        try {
            return HexFormat.of().formatHex(SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(new PBEKeySpec(password.toCharArray(), HexFormat.of().parseHex(salted.salt()),
                    salted.iterations(), Passwords.HASH_BYTES * Byte.SIZE))
                .getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has PBKDF2", e);
        }
    }
}
