package io.balsa.typed;

import java.io.IOException;

import io.balsa.raft.testkit.mutants.PlantedMutants;

/** Finds known pitfalls of stored values, planted in the typed layer. */
class MutantsTest extends PlantedMutants {
    MutantsTest() throws IOException {
    }
}
