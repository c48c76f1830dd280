package io.balsa.cli.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import org.junit.jupiter.api.Test;

class NamedPortsTest {
    private final List<String> asked = new ArrayList<>();

    private List<String> choose(String alive, String... addresses) {
        return new NamedPorts(port -> {
            asked.add(port);
            return port.equals(alive) ? CompletableFuture.completedFuture("")
                : CompletableFuture.failedFuture(new TimeoutException());
        }, Runnable::run).choose("all:1", Stream.of(addresses).map(Endpoint::parse).toList()).resultNow();
    }

    @Test
    void everyAddressOfTheFirstFamilyIsAsked() {
        assertEquals(List.of("a:1", "b:1"), choose("b:1", "a:1", "[::a]:1", "b:1"));
        assertEquals(List.of("a:1", "b:1"), asked);
    }

    @Test
    void theOtherFamilyCountsIfItAloneAnswers() {
        assertEquals(List.of("[::a]:1", "[::b]:1"), choose("[::b]:1", "a:1", "[::a]:1", "[::b]:1"));
    }

    @Test
    void aMemberThatIsDownIsListedOnceByItsName() {
        assertEquals(List.of("all:1"), choose("none", "a:1", "[::a]:1"));
    }
}
