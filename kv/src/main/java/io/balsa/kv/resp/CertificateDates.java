package io.balsa.kv.resp;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Holds when an own certificate is valid.
 *
 * @param chainUntil the first end among it and its issuers; a client may know a way around an issuer that has ended
 */
public record CertificateDates(Path file, Instant from, Instant until, Instant chainUntil) {
    private static final Duration MAX_NOTICE = Duration.ofDays(14);

    static CertificateDates of(Path file, List<X509Certificate> chain) {
        return new CertificateDates(file, chain.getFirst().getNotBefore().toInstant(),
            chain.getFirst().getNotAfter().toInstant(),
            Collections.min(chain.stream().map(one -> one.getNotAfter().toInstant()).toList()));
    }

    /** Says why peers refuse the certificate now, if they do. */
    public Optional<String> fault(Instant now) {
        if (now.isBefore(from)) {
            return Optional.of(file + " is not valid before " + from + "; wait, or correct this host's clock");
        }
        return now.isAfter(until) ? Optional.of(file + " expired at " + until + "; renew it") : Optional.empty();
    }

    /** Returns the fault, or a notice in the last tenth of the lifetime and two weeks ahead at most. */
    Optional<String> warning(Instant now) {
        final Duration notice = Collections.min(List.of(MAX_NOTICE, Duration.between(from, until).dividedBy(10)));
        return fault(now).map(fault -> "clients cannot connect: " + fault)
            .or(() -> now.plus(notice).isAfter(chainUntil)
                ? Optional.of("a certificate in " + file + " ends at " + chainUntil + "; renew it") : Optional.empty());
    }
}
