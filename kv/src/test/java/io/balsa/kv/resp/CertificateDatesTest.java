package io.balsa.kv.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

import io.balsa.kv.Certificates;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateDatesTest {
    @TempDir
    private Path dir;
    private Instant now = year(2025);

    @Test
    void anExpiredCertificateReplacesNoValidOneAndARenewalCures() throws Exception {
        final Certificates authority = new Certificates(dir, "ca");
        final TlsContext tls = new TlsContext(Optional.of(issue(authority, 30)), Optional.empty(), () -> now);
        issue(authority, 21);
        assertEquals(year(2030), inForce(tls).until());
        assertEquals(Optional.empty(), inForce(tls).warning(now));

        now = year(2030).minusSeconds(86_400);
        assertTrue(inForce(tls).warning(now).orElseThrow().endsWith("ends at 2030-01-01T00:00:00Z; renew it"));
        now = year(2031);
        assertTrue(inForce(tls).fault(now).orElseThrow().contains("expired at"));

        issue(authority, 40);
        assertEquals(Optional.empty(), inForce(tls).warning(now));
    }

    @Test
    void filesThatWerePassedOverAreTakenOnceTheClockAgrees() throws Exception {
        final Certificates authority = new Certificates(dir, "ca");
        final TlsContext tls = new TlsContext(Optional.of(issue(authority, 30)), Optional.empty(), () -> now);
        issue(authority, 24);
        assertEquals(year(2030), inForce(tls).until());

        now = year(2023);
        assertEquals(year(2024), inForce(tls).until());
        assertTrue(inForce(tls).fault(year(2019)).orElseThrow().contains("not valid before 2020"));
        assertEquals(Optional.empty(), inForce(tls).fault(year(2020)), "waiting cures");
    }

    private static CertificateDates inForce(TlsContext tls) {
        tls.serverEngine(false);
        return tls.dates().orElseThrow();
    }

    private static TlsContext.Identity issue(Certificates authority, int untilYear) throws Exception {
        return authority.issue("node", Certificates.newKeys("EC"), untilYear + "0101000000Z");
    }

    private static Instant year(int year) {
        return Instant.parse(year + "-01-01T00:00:00Z");
    }
}
