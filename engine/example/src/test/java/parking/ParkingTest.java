package parking;

import java.io.IOException;
import java.nio.file.Path;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.contract.OnDiskContract;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import parking.Parking.Rent;

class ParkingTest extends OnDiskContract<Boolean> {
    private static final RecordCodec<Rent> RENTS = RecordCodec.of(Rent.class);

    @Override protected StateMachine<Boolean> newMachine(Path dir) throws IOException {
        return TypedNode.stateMachine(new Parking(dir));
    }

    @Override protected byte[] command(RandomGenerator random, long number) {
        return RENTS.encode(new Rent("A" + random.nextInt(50), random.nextInt(1, 100)));
    }
}
