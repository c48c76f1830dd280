package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.balsa.raft.testkit.mutants.MutationGate;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What must not pass for a killed mutant. */
class MutationGateTest {
    private static final String MAJORITY = "- return Long.bitCount(mask & those) > sorted.length / 2;\n";

    @TempDir
    private Path folder;

    private MutationGate gate(String change, String killer) throws IOException {
        Files.writeString(folder.resolve("one.mutant"), "mutant X1: a title\n  A story.\nsource: Balsa\nkilled by "
            + killer + "\nin core/Electorate.java\n" + change);
        return new MutationGate("io.balsa.raft", folder);
    }

    private Executable planting(String change, String killer) throws IOException {
        return gate(change, killer).everyMutantIsKilled().findFirst().orElseThrow().getExecutable();
    }

    private void assertNotKilled(String why, String change, String killer) throws IOException {
        final Throwable complaint = assertThrows(Throwable.class, planting(change, killer));
        assertTrue(complaint.getMessage().contains(why), complaint.getMessage());
    }

    @Test
    @DisplayName("a mutant that the named test reports is killed")
    @Tag("system")
    void aMutantThatTheNamedTestReportsIsKilled() throws IOException {
        assertDoesNotThrow(planting(MAJORITY + "+ return Long.bitCount(mask & those) >= sorted.length / 2;",
            "core.ElectionTest.aCandidateLeadsWithExactlyAMajority"));
    }

    @Test
    @DisplayName("a mutant that the named test lets pass lives, whatever other tests say")
    @Tag("system")
    void aMutantThatTheNamedTestLetsPassLives() throws IOException {
        assertNotKilled("is not killed by ElectionTest.aDenialIsNoVote, which says: passed",
            MAJORITY + "+ return Long.bitCount(mask & those) >= sorted.length / 2 + 1;",
            "core.ElectionTest.aDenialIsNoVote");
    }

    @Test
    @DisplayName("a mutant that does not compile is not killed by that, nor by a fault that nobody checks")
    @Tag("system")
    void aMutantThatDoesNotCompileIsNotKilled() throws IOException {
        assertNotKilled("does not compile", MAJORITY + "+ return noSuchName;",
            "core.ElectionTest.aCandidateLeadsWithExactlyAMajority");
        assertNotKilled("ArithmeticException", MAJORITY + "+ return mask / (mask - mask) > 0;",
            "core.ElectionTest.aCandidateLeadsWithExactlyAMajority");
    }

    @Test
    @DisplayName("a test that is not there kills nothing")
    @Tag("system")
    void aTestThatIsNotThereKillsNothing() throws IOException {
        assertNotKilled("has 0 methods noSuchTest", MAJORITY + "+ return true;", "core.ElectionTest.noSuchTest");
    }

    @Test
    @DisplayName("a mutant whose lines have changed says which file to update")
    @Tag("system")
    void aMutantWhoseLinesHaveChangedSaysWhichFileToUpdate() throws IOException {
        final String why =
            ": mutant X1 quotes lines of core/Electorate.java that are there 0 times, from \"return 7;\"";
        assertNotKilled(folder.resolve("one.mutant") + why, "- return 7;\n+ return 8;",
            "core.ElectionTest.aDenialIsNoVote");
    }

    /** {@link MutantsTest} checks this too, but the default build leaves it out. */
    @Test
    void theQuotesOfTheEngineAreCurrent() throws IOException {
        new MutationGate("io.balsa.raft").checkReferences();
    }

    @Test
    @DisplayName("outdated quotes and names are found without planting anything")
    void outdatedReferencesAreFound() throws IOException {
        final String killer = "core.ElectionTest.aDenialIsNoVote";
        gate(MAJORITY + "+ return noSuchName;", killer).checkReferences();

        final Throwable quote = assertThrows(AssertionError.class, gate("- return 7;", killer)::checkReferences);
        assertTrue(quote.getMessage().contains("mutant X1 quotes lines of core/Electorate.java"), quote.getMessage());
        final Throwable name =
            assertThrows(AssertionError.class, gate(MAJORITY, "core.ElectionTest.noSuchTest")::checkReferences);
        assertTrue(name.getMessage().contains("has 0 methods noSuchTest"), name.getMessage());
    }

    @Test
    @DisplayName("a mutant without a killer is not understood")
    void aMutantWithoutAKillerIsNotUnderstood() throws IOException {
        Files.writeString(folder.resolve("one.mutant"),
            "mutant X1: a title\n  A story.\nin core/Electorate.java\n" + MAJORITY + "+ return true;");
        final IllegalStateException e =
            assertThrows(IllegalStateException.class, () -> new MutationGate("io.balsa.raft", folder));
        assertEquals(folder.resolve("one.mutant") + ": mutant X1 needs a story and a change and who kills it",
            e.getMessage());
    }
}
