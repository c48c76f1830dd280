package parking;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;
import java.util.Optional;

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

    private static final State EMPTY = new State(0, TreePMap.empty());
    private static final Codec<State> STATES = RecordCodec.of(State.class).exact();
    private static final Codec<Stored> STORED = RecordCodec.of(Stored.class).exact();

    private final Path file;
    volatile State state = EMPTY; // with the changes since the last checkpoint

    public Parking(Path dir) throws IOException { file = Files.createDirectories(dir).resolve("parking"); }

    @Override public Boolean apply(Rent rent) {
        if (state.ends().containsKey(rent.space())) {
            return false;
        }
        state = new State(now(), state.ends().plus(rent.space(), now() + rent.millis()));
        return true;
    }

    @Override public void onTime(long index, long millis) {
        TreePMap<String, Long> ends = state.ends();
        state = new State(millis, ends.minusAll(ends.keySet().stream().filter(s -> ends.get(s) <= millis).toList()));
    }
    @Override public long now() { return state.now(); }
    @Override public long wakeAt() { return state.ends().values().stream().reduce(NEVER, Math::min); }
    @Override public boolean countsLifetimes() { return true; }

    @Override public Optional<byte[]> open() throws IOException {
        Stored stored = Files.exists(file) ? STORED.decode(Files.readAllBytes(file)) : new Stored(null, EMPTY);
        state = stored.state();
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
        state = EMPTY;
    }

    @Override public StateMachine.View freeze() {
        State frozen = state;
        return out -> out.write(STATES.encode(frozen)); // with the time, without the mark
    }

    @Override public void restore(InputStream in) throws IOException { state = STATES.decode(in.readAllBytes()); }

    private static void force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) { channel.force(true); }
    }
}
