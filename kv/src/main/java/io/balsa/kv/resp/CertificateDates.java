package io.balsa.kv.resp;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Holds the period in which this process's own certificate, read from {@code file}, is valid.
 *
 * @param chainUntil the earliest expiry among the certificate and its issuers. An expired issuer causes only a warning,
 *     since a client may know another chain of trust
 */
public record CertificateDates(Path file, Instant from, Instant until, Instant chainUntil) {
    private static final Duration MAX_NOTICE = Duration.ofDays(14);

    /** Returns the dates of {@code chain}, whose first certificate is the own one and the rest its issuers. */
    static CertificateDates of(Path file, List<X509Certificate> chain) {
        return new CertificateDates(file, chain.getFirst().getNotBefore().toInstant(),
            chain.getFirst().getNotAfter().toInstant(),
            Collections.min(chain.stream().map(one -> one.getNotAfter().toInstant()).toList()));
    }

    /** Returns why peers refuse the certificate at {@code now}, or empty within its period of validity. */
    public Optional<String> fault(Instant now) {
        if (now.isBefore(from)) {
            return Optional.of(file + " is not valid before " + from + "; wait, or correct this host's clock");
        }
        return now.isAfter(until) ? Optional.of(file + " expired at " + until + "; renew it") : Optional.empty();
    }

    /**
     * Returns a warning if there is a {@link #fault}, or if {@code chainUntil} is near or past; otherwise empty. Near
     * means within a tenth of the certificate's lifetime or {@code MAX_NOTICE}, whichever is shorter.
     */
    Optional<String> warning(Instant now) {
        final Duration notice = Collections.min(List.of(MAX_NOTICE, Duration.between(from, until).dividedBy(10)));
        return fault(now).map(fault -> "clients cannot connect: " + fault)
            .or(() -> now.plus(notice).isAfter(chainUntil)
                ? Optional.of("a certificate in " + file + " ends at " + chainUntil + "; renew it") : Optional.empty());
    }
}
