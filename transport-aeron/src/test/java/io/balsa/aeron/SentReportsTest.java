package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;

import io.balsa.aeron.internal.flow.Report;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Reads and writes the reports of the last release, and derives the same from a client key. */
class SentReportsTest {
    private static final Path RECORDED = Path.of("src/test/resources/4245c61a/reports.txt");

    @Test
    void theyAreWrittenAsBefore() throws IOException {
        assertEquals(Files.readAllLines(RECORDED), SentReports.written());
    }

    @Test
    void theRecordedReportIsReadToTheSameValues() throws IOException {
        final String bytes = Files.readAllLines(RECORDED).getFirst().substring("report ".length());
        final Report report = new Report();
        report.read(new UnsafeBuffer(HexFormat.of().parseHex(bytes)), 0);
        assertEquals(List.of(300L, 11L, 12L, 13L),
            List.of(report.newest, report.heldNs, report.rebuilt, (long) report.maxTermLength));
        assertEquals(SentReports.ARRIVED, LongStream.range(1, 400).filter(report::has).boxed().toList());
    }
}
