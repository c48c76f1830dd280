package io.balsa.raft.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DirectMemoryTest {
    private static final long MIB = 1 << 20;

    private final HostMemory first = HostMemory.ofHeap();
    private final HostMemory second = HostMemory.ofHeap();

    @ParameterizedTest
    @CsvSource({"1024, 1024, 64", "128, 128, 12", "20, 4096, 4", "2048, 1024, 128", "8192, 128, 32"})
    void theBudgetFollowsTheLimit(long limit, long heap, long budget) {
        assertEquals(Optional.empty(), new DirectMemory(limit * MIB, heap * MIB).open(first));
        assertEquals(budget * MIB, budgetOf(first));
    }

    @Test
    void hostsShareWhatTheMembersLeave() {
        final DirectMemory memory = new DirectMemory(48 * MIB, 4096 * MIB);
        memory.open(first);
        memory.open(second);
        assertEquals(5 * MIB, budgetOf(first));
        memory.setMembers(second, 32);
        assertEquals(4 * MIB, budgetOf(first));
        assertEquals(4 * MIB, budgetOf(second));
        memory.close(second);
        memory.setMembers(second, 31); // a member that ends after its host
        assertEquals(11 * MIB, budgetOf(first));
    }

    @Test
    void eachHostAndTheFirstMemberBeyondTheLimitWarn() {
        final DirectMemory memory = new DirectMemory(13 * MIB, 4096 * MIB);
        memory.open(first);
        assertEquals(Optional.empty(), memory.setMembers(first, 4));
        assertTrue(memory.setMembers(first, 5).orElseThrow().contains("at least 14m"));
        assertEquals(Optional.empty(), memory.setMembers(first, 6));
        assertTrue(memory.open(second).orElseThrow().contains("at least 26m"));
    }

    private static long budgetOf(HostMemory host) {
        return host.newShares().tail().allowance();
    }
}
