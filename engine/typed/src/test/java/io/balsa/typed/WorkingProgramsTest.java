package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.balsa.typed.internal.codec.Cbor;
import org.junit.jupiter.api.Test;

/** Keeps programs running that lost nothing in the former form, whichever form stores their values. */
class WorkingProgramsTest {
    private static final List<Map<String, Long>> CONSTRUCTED_WITH = new ArrayList<>();

    record Pay(long cents, Optional<String> memo, List<Optional<String>> notes) {
    }

    record Link(Instant at, Optional<Link> next) {
    }

    record Id(String id) {
        Id {
            id = "acct-" + id;
        }

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Id of(String raw) {
            return new Id(raw);
        }

        @JsonValue
        String raw() {
            return id.substring("acct-".length());
        }
    }

    record Owner(Id id, @JsonIgnore String pin, SortedMap<String, Long> sorted) {
    }

    record Money(@JsonIgnore long cents) {
        @JsonProperty
        String amount() {
            return Long.toString(cents);
        }
    }

    static final class MoneyReader extends JsonDeserializer<Money> {
        @Override
        public Money deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            return new Money(context.readTree(parser).path("amount").asLong());
        }
    }

    record Price(@JsonDeserialize(using = MoneyReader.class) Money money) {
    }

    record Balances(Map<String, Long> all) {
        Balances {
            CONSTRUCTED_WITH.add(all);
        }
    }

    record Sorting(List<String> names) {
        Sorting {
            names.sort(null);
        }
    }

    enum Before {
        @JsonProperty("open")
        OPEN, @JsonProperty("done")
        DONE
    }

    enum Clashing {
        @JsonProperty("done")
        ARCHIVED, @JsonProperty("open")
        OPEN, @JsonProperty("done")
        DONE
    }

    enum Settled {
        @JsonProperty("done")
        ARCHIVED, @JsonProperty("done")
        @JsonAlias("done")
        DONE
    }

    /** Returns what comes back of a command and of a state, in both forms. */
    private static <T> List<T> stored(Class<T> type, T value) throws IOException {
        final RecordCodec<T> codec = RecordCodec.of(type);
        final byte[] former = codec.encodeFormer(value, true);
        final ByteArrayOutputStream exact = new ByteArrayOutputStream();
        codec.writeExact(value, exact);
        assertNotEquals((byte) Cbor.MAGIC, codec.encode(value)[0], "encode keeps its bytes");
        return List.of(codec.decode(former), codec.decode(codec.encodeExact(value)),
            codec.read(new ByteArrayInputStream(former)),
            codec.read(new ByteArrayInputStream(exact.toByteArray())));
    }

    private static <T> void assertComesBack(Class<T> type, T value, T expected) throws IOException {
        assertEquals(List.of(expected, expected, expected, expected), stored(type, value));
    }

    private static <A, B> B moved(Class<A> from, A value, Class<B> to) {
        return RecordCodec.of(to).decode(RecordCodec.of(from).encodeExact(value));
    }

    private static String refusal(Runnable attempt) {
        return assertThrows(IllegalArgumentException.class, attempt::run).getMessage();
    }

    @Test
    @SuppressWarnings("NullOptional") // programs do pass it
    void aNullOptionalComesBackEmpty() throws IOException {
        assertComesBack(Pay.class, new Pay(5, null, Arrays.asList(null, Optional.of("a"))),
            new Pay(5, Optional.empty(), List.of(Optional.empty(), Optional.of("a"))));
    }

    @Test
    void optionalsAndTimesAddNoDepth() throws InterruptedException, ExecutionException {
        Optional<Link> chain = Optional.empty();
        for (int i = 0; i < Cbor.MAX_DEPTH; i++) {
            chain = Optional.of(new Link(Instant.EPOCH, chain));
        }
        final Link first = chain.orElseThrow();
        final FutureTask<List<Link>> storing = new FutureTask<>(() -> stored(Link.class, first));
        Thread.ofPlatform().stackSize(16 << 20).start(storing); // Jackson's reader may need more than the default
        for (final Link back : storing.get()) {
            int links = 0;
            for (Optional<Link> at = Optional.of(back); at.isPresent(); at = at.orElseThrow().next()) {
                links++;
            }
            assertEquals(Cbor.MAX_DEPTH, links);
        }
    }

    @Test
    void aCreatorMayUndoWhatTheConstructorChanges() throws IOException {
        final Owner owner = new Owner(new Id("1"), null, null);
        assertComesBack(Owner.class, owner, owner);
        final RecordCodec<Owner> codec = RecordCodec.of(Owner.class);
        assertTrue(refusal(() -> codec.encodeExact(new Owner(owner.id(), "9f86", null))).contains("Id.id would not"));
        final Owner reversed = new Owner(owner.id(), null, new TreeMap<>(Comparator.reverseOrder()));
        assertTrue(refusal(() -> codec.encodeExact(reversed)).contains("Owner.sorted has a comparator"));
    }

    @Test
    void aDeserializerGetsTheComputedPropertyThatItReads() throws IOException {
        assertComesBack(Price.class, new Price(new Money(500)), new Price(new Money(500)));
    }

    @Test
    void writingCopiesACollectionOnlyForAConstructorThatChangesIt() throws IOException {
        final Map<String, Long> all = new HashMap<>();
        RecordCodec.of(Balances.class).writeExact(new Balances(all), new ByteArrayOutputStream());
        all.put("ada", 5L);
        assertEquals(List.of(all, all), CONSTRUCTED_WITH);
        final Sorting sorting = new Sorting(new ArrayList<>(List.of("b", "a")));
        assertComesBack(Sorting.class, sorting, sorting);
    }

    @Test
    void aConstantThatSharesANameLeavesTheOthersReadableAndSwapsNone() {
        assertEquals(Clashing.OPEN, moved(Before.class, Before.OPEN, Clashing.class));
        assertEquals(Before.OPEN, moved(Clashing.class, Clashing.OPEN, Before.class));
        assertEquals(Before.DONE, moved(Clashing.class, Clashing.DONE, Before.class));
        assertEquals(Settled.ARCHIVED, moved(Clashing.class, Clashing.ARCHIVED, Settled.class));
        assertEquals(Settled.DONE, moved(Before.class, Before.DONE, Settled.class));
        assertEquals("ARCHIVED and DONE of Clashing share the stored name done; add @JsonAlias(\"done\") to the one"
            + " that had it first", refusal(() -> moved(Before.class, Before.DONE, Clashing.class)));
        assertTrue(refusal(() -> moved(Clashing.class, Clashing.ARCHIVED, Before.class)).contains("no constant"));
    }
}
