package io.balsa.raft;

import java.io.IOException;

import io.balsa.raft.testkit.mutants.PlantedMutants;

/** Finds the known pitfalls of Raft, planted in the engine. */
class MutantsTest extends PlantedMutants {
    MutantsTest() throws IOException {
    }
}
