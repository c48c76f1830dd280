package io.balsa.aeron;

import java.util.HexFormat;
import java.util.List;

import io.balsa.aeron.internal.flow.Report;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes a receiver's report, and what is derived from a client key, as lines of text. */
final class SentReports {
    static final List<Long> ARRIVED = List.of(100L, 190L, 255L, 256L, 300L);

    private SentReports() {
    }

    static List<String> written() {
        final Report report = new Report();
        ARRIVED.forEach(report::add);
        report.heldNs = 11;
        report.rebuilt = 12;
        report.maxTermLength = 13;
        final byte[] bytes = new byte[Report.LENGTH];
        report.write(new UnsafeBuffer(bytes), 0);

        final ClientKey key = ClientKey.parse("Q".repeat(43) + "=");
        return List.of("report " + HexFormat.of().formatHex(bytes),
            "client-fingerprint " + key.secret().fingerprint(),
            "client-stream " + Integer.toHexString(key.secret().stream()),
            "client-secret " + HexFormat.of().formatHex(key.secret().sealSecret()));
    }
}
