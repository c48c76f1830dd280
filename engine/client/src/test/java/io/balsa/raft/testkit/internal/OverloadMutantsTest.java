package io.balsa.raft.testkit.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

import io.balsa.raft.testkit.mutants.MutationGate;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Plants faults of overload in the engine and the client, which the seeds of all services must report. */
class OverloadMutantsTest {
    private final MutationGate gate;

    OverloadMutantsTest() throws IOException {
        gate = new MutationGate("io.balsa", Path.of("src", "test", "resources", "mutants", "simulated"));
    }

    @Test
    void everyQuoteIsCurrent() {
        gate.checkReferences();
    }

    @TestFactory
    @Tag("mutants")
    Stream<DynamicTest> everyMutantIsKilled() {
        return gate.everyMutantIsKilled();
    }
}
