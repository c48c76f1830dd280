package io.balsa.kv.server;

import java.security.SecureRandom;
import java.util.random.RandomGenerator;

/** Holds what the connections of a node share to let clients in. */
record NodeAccess(Protection protection, ReplicatedUsers users, PasswordChecks passwords, SlowWork handshakes,
                  RareWarning failedHandshakes, RandomGenerator random) {
    static NodeAccess of(Protection protection, ReplicatedUsers users, SecureRandom random) {
        return new NodeAccess(protection, users, new PasswordChecks(protection.costs(), random),
            new SlowWork("resp-handshakes"), new RareWarning(), random);
    }
}
