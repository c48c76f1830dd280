package parking;

import java.io.IOException;
import java.nio.file.Path;

import io.balsa.aeron.ClientKeys;
import io.balsa.client.ClientPort;
import io.balsa.client.Query;
import io.balsa.node.BalsaNode;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import parking.Parking.Rent;
import parking.Parking.State;

public record ParkingServer(Parking parking, TypedNode<Rent, Boolean> node, ClientPort port) implements AutoCloseable {
    public static final Query<String, Long> END = new Query<>("end", Codec.STRING, Codec.LONG);
    public static final Query<String, State> STATE =
        new Query<>("state", Codec.STRING, RecordCodec.of(State.class).exact());

    public static ParkingServer start(BalsaNode member, Path stateDir, String address, Path keys) throws IOException {
        Parking parking = new Parking(stateDir);
        TypedNode<Rent, Boolean> node = TypedNode.start(member, parking);
        try {
            return new ParkingServer(parking, node, ClientPort.on(address).keys(ClientKeys.read(keys))
                .serve(node)
                .answer(node, END, space -> parking.state.ends().get(space))
                .answer(node, STATE, unused -> parking.state)
                .start());
        } catch (RuntimeException e) {
            node.close();
            throw e;
        }
    }

    @Override public void close() {
        port.close();
        node.close();
    }
}
