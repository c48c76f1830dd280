package parking;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.contract.OnDiskContract;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import parking.Parking.Rent;

class ParkingTest extends OnDiskContract<Boolean> {
    private static final RecordCodec<Rent> RENTS = RecordCodec.of(Rent.class);

    @Override protected StateMachine<Boolean> newMachine(Path dir) throws IOException {
        return TypedNode.stateMachine(new Parking(dir));
    }

    @Override protected byte[] command(RandomGenerator random, long number) {
        return RENTS.encode(new Rent("A" + random.nextInt(50), random.nextInt(1, 100)));
    }

    @Test
    void aTimerLooksUpOnlyTheRentalsThatAreDue(@TempDir Path dir) throws IOException {
        CountedEnds ends = new CountedEnds();
        List<String> expired = new ArrayList<>();
        Parking parking = new Parking(dir);
        parking.onExpiry = expired::add;
        parking.apply(new Rent("outdated", 1));
        parking.load(new Parking.State(0, ends.all()));
        ends.assertFirstTimerIsCheap(parking);
        assertEquals(List.of("until 10"), expired);
    }
}
