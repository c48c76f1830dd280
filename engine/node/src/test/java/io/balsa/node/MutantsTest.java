package io.balsa.node;

import java.io.IOException;

import io.balsa.raft.testkit.mutants.PlantedMutants;

/** Finds the known pitfalls of backups. */
class MutantsTest extends PlantedMutants {
    MutantsTest() throws IOException {
    }
}
