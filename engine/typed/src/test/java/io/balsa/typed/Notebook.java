package io.balsa.typed;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

import io.balsa.raft.spi.Timed;

/** Keeps notes of the storable types, each with its cluster time. */
final class Notebook implements TypedMachine<Notebook.Note, Notebook.Entry, Notebook.State>, Timed {
    static final List<Note> NOTES = List.of(new Note.Blank(),
        new Note.Primitives(true, (byte) -2, (short) 300, 'é', -70_000, Long.MAX_VALUE, 1.5f, -0.1),
        new Note.Primitives(false, (byte) 0, (short) 0, '\0', 0, 0, 0, 0),
        new Note.Scalars("Grüße \uD83D", 0L, BigInteger.TWO.pow(70), new BigDecimal("1.500"), new UUID(1, 2)),
        new Note.Times(Instant.ofEpochSecond(-1, 1), Duration.ofMillis(1_500), LocalDate.of(2026, 2, 3),
            LocalTime.of(4, 5, 6, 7), LocalDateTime.of(2026, 8, 9, 10, 11)),
        new Note.Containers(List.of(new Note.Blank()), Set.of(Month.MAY), Optional.of("some"),
            Map.of("a", Map.of(1, Map.of(2L, Map.of(new UUID(3, 4), Map.of(Month.JUNE, true)))))));

    sealed interface Note {
        record Blank() implements Note {
        }

        record Primitives(boolean flag, byte tiny, short small, char letter, int whole, long large, float rough,
                          double fine)
            implements Note {
        }

        record Scalars(String text, Long boxed, BigInteger huge, BigDecimal price, UUID id) implements Note {
        }

        record Times(Instant at, Duration span, LocalDate day, LocalTime time, LocalDateTime both) implements Note {
        }

        record Containers(List<Note> list, Set<Month> set, Optional<String> maybe,
                          Map<String, Map<Integer, Map<Long, Map<UUID, Map<Month, Boolean>>>>> maps)
            implements Note {
        }
    }

    record Entry(long millis, Note note) {
    }

    record State(long now, List<Entry> entries) {
    }

    record Rows(byte[] bytes, long[] numbers, String[] texts) {
    }

    private List<Entry> entries = new ArrayList<>();
    private long now;

    /** Returns the CBOR of each note, and then that of arrays. */
    static List<String> written() {
        final List<byte[]> values = new ArrayList<>(NOTES.stream().map(RecordCodec.of(Note.class)::encode).toList());
        values.add(RecordCodec.of(Rows.class).encode(new Rows(new byte[] {1}, new long[] {2}, new String[] {"3"})));
        return values.stream().map(HexFormat.of()::formatHex).toList();
    }

    @Override
    public Entry apply(Note note) {
        entries.add(new Entry(now, note));
        return entries.getLast();
    }

    @Override
    public State snapshot() {
        return new State(now, List.copyOf(entries));
    }

    @Override
    public void restore(State state) {
        now = state.now;
        entries = new ArrayList<>(state.entries);
    }

    @Override
    public void onTime(long index, long millis) {
        now = millis;
    }

    @Override
    public long now() {
        return now;
    }
}
