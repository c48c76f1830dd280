package io.balsa.kv.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;

import io.balsa.kv.KvClient;

/** Counts a visit. The arguments are addresses of nodes, such as 127.0.0.1:7400. */
public final class Visits {
    public static void main(String[] addresses) {
        try (KvClient client = KvClient.connect(List.of(addresses), Duration.ofMinutes(1))) {
            byte[] key = "visits".getBytes(UTF_8);
            client.increment(key, 1); // at most once, also across an election
            System.out.println(new String(client.get(key).orElseThrow(), UTF_8));
        }
    }
}
