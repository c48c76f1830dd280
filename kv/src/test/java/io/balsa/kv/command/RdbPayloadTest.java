package io.balsa.kv.command;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.balsa.kv.data.Value;
import io.balsa.kv.redis.SampleKeys;
import io.balsa.raft.testkit.fuzz.Fuzzer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads payloads that real servers wrote for the {@link SampleKeys}, and damaged ones. */
class RdbPayloadTest {
    private static final List<String> SERVERS = List.of("redis-6.2", "redis-7.0", "redis-8.8", "valkey-9.1");

    private static Map<String, byte[]> recorded(String name) throws IOException {
        final Map<String, byte[]> payloads = new TreeMap<>();
        try (InputStream in = RdbPayloadTest.class.getResourceAsStream("/dumps/" + name + ".txt")) {
            new String(in.readAllBytes(), US_ASCII).lines().map(line -> line.split(" "))
                .forEach(line -> payloads.put(line[0], Base64.getDecoder().decode(line[1])));
        }
        return payloads;
    }

    private static byte[] body(byte[] payload) {
        return Arrays.copyOf(payload, payload.length - RdbPayload.FOOTER_BYTES);
    }

    @Test
    void everyEncodingGivesTheValueThatWasWritten() throws IOException {
        final PlainKeyspace written = new PlainKeyspace();
        SampleKeys.commands().forEach(written::run);
        for (final String server : SERVERS) {
            final PlainKeyspace restored = new PlainKeyspace();
            recorded(server).forEach((key, payload) -> restored.put(key.getBytes(US_ASCII), read(payload)));
            assertEquals(written.contents(), restored.contents(), server);
        }
    }

    @Test
    void expiriesOfFieldsAreNeverDroppedSilently() throws IOException {
        final Map<String, byte[]> payloads = recorded("field-expiry");
        payloads.forEach((name, payload) -> {
            if (name.endsWith("persisted")) {
                assertEquals(4, read(payload).partCount(), name);
            } else {
                assertTrue(RdbPayload.hasExpiringFields(payload), name);
                assertRefused(payload, RdbPayload.FIELDS_EXPIRE);
            }
        });
        assertEquals(8, payloads.size());
    }

    @Test
    void aChangedBitOrAMissingEndIsRefused() throws IOException {
        for (final byte[] payload : recorded("redis-7.0").values()) {
            for (int i = 0; i < payload.length; i += 3) {
                final byte[] changed = payload.clone();
                changed[i] ^= 1;
                assertRefused(changed, "checksum");
                if (i < body(payload).length) {
                    assertRefused(RdbPayload.withFooter(Arrays.copyOf(payload, i)), "Bad data format");
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"empty set,0200", "member twice,020201610161", "NaN score,05010161000000000000f87f",
        "two billion items,01807fffffff", "two billion bytes,00c302807fffffff0061",
        "reference before start,00c302032000"})
    void whatIsNoValueIsRefused(String what, String body) {
        assertThrows(CommandException.class,
            () -> read(RdbPayload.withFooter(HexFormat.of().parseHex(body))), what);
    }

    private static void assertRefused(byte[] payload, String reason) {
        final String message = assertThrows(CommandException.class, () -> read(payload)).getMessage();
        assertTrue(message.contains(reason), message);
    }

    /** The checksum is made right, so that every change reaches the reader. */
    @Test
    @Tag("fuzz")
    void whatIsAcceptedSurvivesAnotherDump() throws IOException {
        final List<byte[]> samples = new ArrayList<>();
        for (final String name : List.of("redis-6.2", "redis-8.8", "field-expiry")) {
            recorded(name).forEach((key, payload) -> {
                if (!key.endsWith("expiring")) {
                    samples.add(body(payload));
                }
            });
        }
        Fuzzer.of("dump", input -> {
            final Value value = read(RdbPayload.withFooter(input));
            assertEquals(value.digest(), read(RdbPayload.write(value, Work.unbounded())).digest());
            return true;
        }).refusal(CommandException.class).allocates(256 << 10, 2048).run(samples, 4_000);
    }

    private static Value read(byte[] payload) {
        return RdbPayload.read(payload, Work.unbounded());
    }
}
