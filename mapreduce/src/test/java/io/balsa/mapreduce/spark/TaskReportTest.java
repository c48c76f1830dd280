package io.balsa.mapreduce.spark;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.task.OutputFile;
import org.junit.jupiter.api.Test;

class TaskReportTest {
    @Test
    void textsOfAnyLengthSurviveTheShuffle() throws Exception {
        final String text = "\u4e2d".repeat(70_000);
        final TaskReport report = new TaskReport(List.of(new OutputFile("mr-out-0", ".t", 3)),
            new Counters(new TreeMap<>(Map.of(text, 4L))), 5, 6);
        assertEquals(report, TaskReport.decode(report.encode(), 0));
    }
}
