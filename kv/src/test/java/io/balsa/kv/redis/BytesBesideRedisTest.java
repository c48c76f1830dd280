package io.balsa.kv.redis;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints the manual's table of bytes, from {@code used_memory} of a node and of a redis-server. {@code ValueCostTest}
 * and {@code HeapCostTest} check that a node's figure is what its heap holds.
 */
@Tag("processes")
class BytesBesideRedisTest {
    private static final int UNITS = 20_000;
    private static final int LARGE_UNITS = 500;
    /** A node must apply a whole pipeline within the deadline of a request, also on a crowded machine. */
    private static final int PIPELINE_ELEMENTS = 1_000;

    /**
     * Describes one row. In its words, {@code #} stands for a number of eight digits and {@code %} for one below 1,000.
     *
     * @param elements of each key; 0 for one key with all
     */
    private record Row(String name, String command, String element, int elements) {
        /** Returns how many keys, or elements of the one key, are measured. */
        int units() {
            return elements > 100 ? LARGE_UNITS : UNITS;
        }

        int unitsPerPipeline() {
            return PIPELINE_ELEMENTS / Math.max(2, elements);
        }
    }

    private static final List<Row> ROWS = List.of(new Row("string", "SET", "#", 1),
        new Row("string with an expiry", "SET", "# EX 9000", 1), new Row("hash of 1", "HSET", "f% v#", 1),
        new Row("hash of 10", "HSET", "f% v#", 10), new Row("hash of 129", "HSET", "f% v#", 129),
        new Row("hash of 512", "HSET", "f% v#", 512), new Row("list of 10", "RPUSH", "v#", 10),
        new Row("set of 10", "SADD", "v#", 10), new Row("set of 10 numbers", "SADD", "#", 10),
        new Row("set of 129 numbers", "SADD", "#", 129), new Row("set of 512 numbers", "SADD", "#", 512),
        new Row("sorted set of 10", "ZADD", "% v#", 10), new Row("sorted set of 129", "ZADD", "% v#", 129),
        new Row("stream of 1", "XADD", "* f v#", 1), new Row("item of a list", "RPUSH", "v#", 0),
        new Row("entry of a stream", "XADD", "* f v#", 0), new Row("field of a hash", "HSET", "f# v#", 0),
        new Row("member of a set", "SADD", "v#", 0), new Row("member of a sorted set", "ZADD", "% v#", 0));

    @Test
    void valuesTakeTwiceTheMemoryOfRedisAtMost(@TempDir(factory = MemoryDir.class) Path dir) throws IOException {
        final List<Executable> checks = new ArrayList<>();
        try (Server redis = Server.redis(dir); Server balsa = Server.balsa(dir)) {
            for (final Row row : ROWS) {
                final double ours = bytes(balsa, row);
                final double theirs = bytes(redis, row);
                System.out.printf(Locale.ROOT, "| %s | %.0f | %.0f |%n", row.name, ours, theirs);
                checks.add(() -> assertTrue(ours > 0 && ours <= 2 * theirs, row.name));
            }
        }
        assertAll(checks);
    }

    private static double bytes(Server server, Row row) throws IOException {
        for (int first = 0; first < row.units(); first += row.unitsPerPipeline()) {
            final int end = Math.min(first + row.unitsPerPipeline(), row.units());
            server.pipeline(IntStream.range(first, end).mapToObj(unit -> command(row, unit)).toList())
                .forEach(reply -> assertTrue(reply.kind() != '-', reply::toString));
        }
        server.ask("DEL", "none"); // lets go of the replies that the session keeps
        final long full = used(server);
        server.ask("FLUSHALL");
        return (double) (full - used(server)) / row.units();
    }

    private static List<String> command(Row row, int unit) {
        final StringBuilder line =
            new StringBuilder(row.command).append(" key").append(10_000_000 + (row.elements == 0 ? 0 : unit));
        for (int i = unit; i < unit + Math.max(1, row.elements); i++) {
            line.append(' ').append(row.element.replace("#", "" + (10_000_000 + i)).replace("%", "" + i % 1_000));
        }
        return List.of(line.toString().split(" "));
    }

    private static long used(Server server) throws IOException {
        return Long.parseLong(server.ask("INFO", "memory").text().replaceAll("(?s).*\nused_memory:(\\d+).*", "$1"));
    }
}
