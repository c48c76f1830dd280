package io.balsa.client;

import java.io.IOException;

import io.balsa.raft.testkit.mutants.PlantedMutants;

/** Finds known pitfalls of remote clients, planted in the client and the port. */
class MutantsTest extends PlantedMutants {
    MutantsTest() throws IOException {
    }
}
