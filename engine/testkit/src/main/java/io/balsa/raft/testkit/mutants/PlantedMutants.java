package io.balsa.raft.testkit.mutants;

import java.io.IOException;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/**
 * Plants the known pitfalls that {@code src/test/resources/mutants} describes, one by one, and runs the tests that must
 * report them. Extend it in a module's base package. The classic ones have the tag {@code system}, all others run with
 * {@code -Pmutants}; every build checks what all of them quote.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class PlantedMutants {
    private final MutationGate gate;

    protected PlantedMutants() throws IOException {
        gate = new MutationGate(getClass().getPackageName());
    }

    @Test
    @DisplayName("the lines that the mutants quote and the tests that they name exist")
    void everyQuoteIsCurrent() {
        gate.checkReferences();
    }

    @TestFactory
    @Tag("system")
    @DisplayName("every classic pitfall is reported by the test named for it")
    Stream<DynamicTest> everyClassicIsKilled() {
        return gate.everyClassicIsKilled();
    }

    @TestFactory
    @Tag("mutants")
    @DisplayName("every other planted pitfall is reported by the test named for it")
    Stream<DynamicTest> everyOtherIsKilled() {
        return gate.everyOtherIsKilled();
    }

    @AfterAll
    void report() throws IOException {
        gate.report();
    }
}
