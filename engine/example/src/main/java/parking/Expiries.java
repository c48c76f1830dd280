package parking;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;

import io.balsa.client.BalsaClient;
import io.balsa.raft.Feed;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import parking.Parking.Rent;
import parking.Parking.State;

/** Reports each space whose rent has run out. */
public final class Expiries {
    private static final RecordCodec<Rent> RENTS = RecordCodec.of(Rent.class);
    private static final RecordCodec<Feed.Position> POSITIONS = RecordCodec.of(Feed.Position.class);

    private final Parking copy;
    private Feed.Position position;

    public Expiries(Parking copy, Consumer<String> report) throws IOException {
        this.copy = copy;
        copy.onExpiry = report;
        position = copy.open().map(POSITIONS::decode).orElse(Feed.Position.START);
    }

    /** Handles one batch in a member's process. Returns false if the feed is gone. */
    public boolean poll(TypedNode<Rent, Boolean> node, Duration timeout) throws IOException {
        return handle(node.feed(position, 1 << 20, timeout));
    }

    /** Handles one batch in any other process. */
    public boolean poll(BalsaClient client, Duration timeout) throws IOException {
        return handle(client.feed(position, 1 << 20, timeout).map(RENTS::decode));
    }

    /** Goes on from the group's present state, once the feed is gone. */
    public void reload(BalsaClient client, Duration timeout) throws IOException {
        LookOutcome.Seen<State> seen = client.look(ParkingServer.STATE, "", Reading.ANYWHERE, timeout);
        copy.load(seen.value());
        store(Feed.Position.after(seen.index()));
    }

    private boolean handle(Feed<Rent> feed) throws IOException {
        if (!(feed instanceof Feed.Batch<Rent> batch)) {
            return false;
        }
        for (Feed.Entry<Rent> entry : batch.entries()) {
            switch (entry) {
                case Feed.Command<Rent> command -> copy.apply(command.index(), command.command());
                case Feed.Time<Rent> time -> time.tell(copy); // the copy calls report for each expiry
            }
        }
        store(batch.next());
        return true;
    }

    private void store(Feed.Position next) throws IOException {
        copy.checkpoint(POSITIONS.encode(next)).run(); // the position is the copy's mark
        position = next;
    }
}
