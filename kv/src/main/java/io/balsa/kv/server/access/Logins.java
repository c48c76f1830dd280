package io.balsa.kv.server.access;

import java.security.SecureRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

import io.balsa.kv.server.Protection;
import io.balsa.kv.server.net.RareWarning;
import io.balsa.kv.server.net.SlowWork;

/** Holds what the connections of a node share to let clients in. */
public record Logins(Protection protection, ReplicatedUsers users, PasswordChecks passwords, SlowWork handshakes,
                     RareWarning failedHandshakes, RandomGenerator random, KeyedPort keyedPort) {
    public static Logins of(Protection protection, ReplicatedUsers users, SecureRandom random,
                            BooleanSupplier hasKeyedLinks) {
        return new Logins(protection, users, new PasswordChecks(protection.costs(), random),
            new SlowWork("resp-handshakes"), new RareWarning(), random, new KeyedPort(protection, hasKeyedLinks));
    }
}
