package parking;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.balsa.aeron.ClientKey;
import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.typed.RecordCodec;
import parking.Parking.Rent;

public final class Driver {
    public static void main(String[] args) {
        Duration timeout = Duration.ofMinutes(1);
        ClientKey key = ClientKey.read(Path.of(args[1]));
        try (BalsaClient client = BalsaClient.of(List.of(args[0].split(","))).cluster("parking").key(key).open();
             CommandStream<Rent, Boolean> stream = client.stream(RecordCodec.ofMachine(Parking.class), timeout)) {
            CompletableFuture<SubmitOutcome<Boolean>> first = stream.submitAsync(new Rent("A1", 3_600_000), timeout);
            CompletableFuture<SubmitOutcome<Boolean>> second = stream.submitAsync(new Rent("A1", 60_000), timeout);
            System.out.println(first.join().orElseThrow() + " " + second.join().orElseThrow()); // true false
            System.out.println(client.query(ParkingServer.END, "A1", Reading.ANYWHERE, timeout));
        }
    }
}
