package io.balsa.mapreduce.bench;

import java.util.ArrayList;
import java.util.List;

import io.balsa.harness.report.Spread;

/** What a row came to, in megabytes a second. */
final class Result {
    private final Row row;
    private final List<Double> speeds = new ArrayList<>();
    private String answer = "";

    Result(Row row) {
        this.row = row;
    }

    void add(double speed, String counted) {
        speeds.add(speed);
        answer = counted;
    }

    Row row() {
        return row;
    }

    /** What it has counted. */
    String answer() {
        return answer;
    }

    int runs() {
        return speeds.size();
    }

    Spread speed() {
        return Spread.of(speeds, Double::doubleValue);
    }
}
