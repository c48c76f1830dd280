package parking;

import static java.util.Comparator.comparingLong;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedOnDisk;
import org.pcollections.TreePMap;

/** Rents out parking spaces for a time, and replies whether the space was free. */
public final class Parking implements TypedOnDisk<Parking.Rent, Boolean>, Timed {
    public record Rent(String space, int millis) { public Rent { Objects.requireNonNull(space); } }
    public record State(long now, TreePMap<String, Long> ends) {}
    record Stored(byte[] mark, State state) {}
    private record Timer(long end, String space) {}

    private static final State EMPTY = new State(0, TreePMap.empty());
    private static final Codec<State> STATES = RecordCodec.of(State.class).exact();
    private static final Codec<Stored> STORED = RecordCodec.of(Stored.class).exact();

    private final Path file;
    volatile State state = EMPTY; // with the changes since the last checkpoint
    /** Indexes the rentals by their ends. It is not stored: {@link #load} rebuilds it. */
    private final TreeSet<Timer> timers = new TreeSet<>(comparingLong(Timer::end).thenComparing(Timer::space));
    Consumer<String> onExpiry = space -> {}; // for a copy that follows the feed; a member must have no side effects

    public Parking(Path dir) throws IOException { file = Files.createDirectories(dir).resolve("parking"); }

    @Override public Boolean apply(Rent rent) {
        if (state.ends().containsKey(rent.space())) {
            return false;
        }
        state = new State(now(), state.ends().plus(rent.space(), now() + rent.millis()));
        timers.add(new Timer(now() + rent.millis(), rent.space()));
        return true;
    }

    @Override public void onTime(long index, long millis) {
        TreePMap<String, Long> ends = state.ends();
        while (!timers.isEmpty() && timers.first().end() <= millis) {
            String space = timers.removeFirst().space();
            ends = ends.minus(space);
            onExpiry.accept(space);
        }
        state = new State(millis, ends);
    }
    @Override public long now() { return state.now(); }
    @Override public long wakeAt() { return timers.isEmpty() ? NEVER : timers.first().end(); }
    @Override public boolean countsLifetimes() { return true; }

    @Override public Optional<byte[]> open() throws IOException {
        Stored stored = Files.exists(file) ? STORED.decode(Files.readAllBytes(file)) : new Stored(null, EMPTY);
        load(stored.state());
        return Optional.ofNullable(stored.mark());
    }

    @Override public Force checkpoint(byte[] mark) throws IOException {
        Path next = Files.write(file.resolveSibling("next"), STORED.encode(new Stored(mark, state)));
        force(next);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE); // commits mark and state together
        return () -> force(file.getParent());
    }

    @Override public void clear() throws IOException {
        Files.deleteIfExists(file);
        force(file.getParent());
        load(EMPTY);
    }

    @Override public StateMachine.View freeze() {
        State frozen = state;
        return out -> out.write(STATES.encode(frozen)); // with the time, without the mark
    }

    @Override public void restore(InputStream in) throws IOException { load(STATES.decode(in.readAllBytes())); }

    void load(State loaded) {
        state = loaded;
        timers.clear();
        loaded.ends().forEach((space, end) -> timers.add(new Timer(end, space)));
    }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) { channel.force(true); }
    }
}
