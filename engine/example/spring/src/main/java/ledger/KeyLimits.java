package ledger;

import java.time.Duration;

import org.springframework.boot.context.properties.ConfigurationProperties;

/** Says how long the group keeps an idempotency key, and how many it keeps at most. */
@ConfigurationProperties("ledger.keys")
record KeyLimits(Duration lifetime, int max) {
    KeyLimits {
        if (lifetime == null || lifetime.toSeconds() < 1 || lifetime.compareTo(Duration.ofDays(365)) > 0) {
            throw new IllegalArgumentException("ledger.keys.lifetime takes 1s to 365d, not " + lifetime);
        }
        if (max < 1) {
            throw new IllegalArgumentException("ledger.keys.max takes 1 or more, not " + max);
        }
    }
}
