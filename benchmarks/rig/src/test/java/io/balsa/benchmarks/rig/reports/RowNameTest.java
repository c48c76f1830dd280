package io.balsa.benchmarks.rig.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;

import io.balsa.benchmarks.rig.peers.MapKind;
import io.balsa.benchmarks.rig.plan.Plan;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RowNameTest {
    @ParameterizedTest
    @CsvSource({"typed,typed@former,true", "typed@former,jgroupstyped,true", "typedzgc/small,typed/small,true",
        "typed/small+snapshots:0.5s,typed/small,true", "typed/state-map,jgroupstyped/persistent,false",
        "typed/state-map,typed/persistent,true", "typed/state-map,typed/copied,true",
        "typed/state-map,jgroupstyped/state-map,true", "typed/small,typed/persistent,false",
        "typed+snapshots:9s,jgroupstyped,false", "typed/state-map,typed/small@former,false", "typed,typed,false"})
    void aRatioNeedsTheSameWorkOrASingleDifference(String one, String other, boolean isCompared) {
        assertEquals(isCompared, RowName.parse(one).isComparedWith(RowName.parse(other)));
        assertFalse(RowName.parse(other).isComparedWith(RowName.parse(one)));
    }

    @Test
    void aNameHasOnlyThePartsThatARunVaries() {
        assertEquals("", suffix("--keys 9 --map small --snapshots 10"));
        assertEquals("/small+snapshots:10s", suffix("--keys 9 --map persistent,small --snapshots 0,10"));
    }

    private static String suffix(String options) {
        final Plan plan = Plan.parse(List.of(options.split(" ")));
        return RowName.ofMap(plan, MapKind.SMALL) + RowName.ofSnapshots(plan, plan.snapshotsNs().getLast());
    }
}
