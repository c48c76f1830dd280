package io.balsa.raft;

import java.io.IOException;

import io.balsa.raft.testkit.mutants.PlantedMutants;
import org.junit.jupiter.api.Tag;

/** Finds the known pitfalls of Raft, planted in the engine. */
@Tag("slow")
class MutantsTest extends PlantedMutants {
    MutantsTest() throws IOException {
    }
}
