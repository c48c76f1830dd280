package io.balsa.typed;

import static io.balsa.typed.SampleMaps.codec;
import static io.balsa.typed.SampleMaps.frozen;
import static io.balsa.typed.SampleMaps.restoredHash;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.LongStream;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.balsa.raft.spi.StateHash;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/** Says what {@link StateMap#hash()} depends on. {@link PinnedHashesTest} has its values. */
class StateMapHashTest {
    record Account(String owner, long cents) {}

    sealed interface Tree {}

    record Twig(Account account, float weight, ZonedDateTime grown, byte[] seed) implements Tree {}

    record Fork(List<Tree> list, Set<Tree> set, Collection<Optional<UUID>> all, Deque<byte[]> deque,
                Map<Account, Tree> map, FrozenMap<BigDecimal, Tree> frozen, TreePSet<Instant> persistent,
                Optional<Tree> optional)
        implements Tree {}

    private static <V> long hash(Class<V> type, V value) {
        return restoredHash(String.class, type, frozen(String.class, type, Map.of("key", value)));
    }

    /** Returns the hash that a release with the type {@code next} has once it has read a snapshot with the value. */
    private static <V, N> long hashAs(Class<N> next, Class<V> type, V value) {
        final byte[] bytes =
            codec(FrozenMap.class, String.class, type).encodeExact(frozen(String.class, type, Map.of("key", value)));
        return restoredHash(String.class, next, codec(FrozenMap.class, String.class, next).decode(bytes));
    }

    @Test
    void theHistoryHasNoInfluence() {
        final SplittableRandom random = new SplittableRandom(1);
        final StateMap<Integer, String> map = StateMap.of(Integer.class, String.class);
        final long empty = map.hash();
        final Map<Integer, String> model = new HashMap<>();
        for (int step = 1; step <= 20_000; step++) {
            final int key = random.nextInt(1_500);
            if (random.nextInt(3) == 0) {
                assertEquals(model.remove(key), map.remove(key));
            } else {
                final String value = "x".repeat(random.nextInt(100) == 0 ? 5_000 : random.nextInt(40));
                assertEquals(model.put(key, value), map.put(key, value));
            }
            if (step % 2_000 == 0) {
                assertEquals(restoredHash(Integer.class, String.class, model), map.hash());
                assertEquals(map.hash(), restoredHash(Integer.class, String.class, map.freeze().descendingMap()));
                map.subMap(key, key + 200).clear();
                model.keySet().removeIf(each -> each >= key && each < key + 200);
            }
        }
        model.keySet().forEach(map::remove);
        assertEquals(empty, map.hash());
    }

    @Test
    void aKeyThatComparesAsEqualLeavesTheHashOfTheFirst() {
        final StateMap<BigDecimal, Long> map = StateMap.of(BigDecimal.class, Long.class);
        map.put(new BigDecimal("1.0"), 1L);
        map.put(new BigDecimal("1.00"), 2L);
        assertEquals(restoredHash(BigDecimal.class, Long.class, Map.of(new BigDecimal("1.0"), 2L)), map.hash());
    }

    @Test
    void swapsAndTransfersChangeTheHashAsByChance() {
        assertSpread(String.class, key -> "account" + key, Long.class, cents -> (long) cents);
        assertSpread(Long.class, key -> (long) key, Long.class, cents -> (long) cents << 56);
        assertSpread(Integer.class, key -> key, Double.class, cents -> cents - 4.0);
        assertSpread(UUID.class, key -> new UUID(0, key), Account.class, cents -> new Account("ada", cents));
        assertSpread(Character.class, key -> (char) key, String.class, cents -> cents + "abcd");
    }

    /**
     * Walks all 59,049 states of five keys with nine values. A version above 0 compares 32 bits, in which chance lets
     * 0.4 pairs of them collide.
     */
    private static <K extends Comparable<K>, V> void assertSpread(Class<K> keys, IntFunction<K> key, Class<V> values,
                                                                  IntFunction<V> value) {
        final StateMap<K, V> map = StateMap.of(keys, values);
        final long[] hashes = new long[9 * 9 * 9 * 9 * 9];
        for (int state = 0; state < hashes.length; state++) {
            for (int place = 0, weight = 1; place < 5 && state % weight == 0; place++, weight *= 9) {
                map.put(key.apply(place), value.apply(state / weight % 9));
            }
            hashes[state] = map.hash();
        }
        assertEquals(hashes.length, LongStream.of(hashes).distinct().count());
        final long distinct = LongStream.of(hashes).map(hash -> StateHash.of(hash, 1) >>> 32).distinct().count();
        assertTrue(distinct >= hashes.length - 4, distinct + " of " + hashes.length);
    }

    @Test
    void aPartCountsWhereItStands() {
        record Parts(Long left, Long right, List<List<String>> lists, Set<Set<Long>> sets, Map<Long, Long> map) {}
        final List<Parts> all = new ArrayList<>(List.of(new Parts(1L, 2L, null, null, null),
            new Parts(2L, 1L, null, null, null), new Parts(0L, null, null, null, null),
            new Parts(null, 0L, null, null, null), new Parts(null, null, null, null, null)));
        List.<List<List<String>>>of(List.of(), List.of(List.of()), Collections.singletonList(null),
            List.of(List.of("")), List.of(List.of("\0")), List.of(List.of("ab")), List.of(List.of("a", "b")),
            List.of(List.of("a"), List.of("b")), List.of(List.of("a", "b"), List.of()))
            .forEach(lists -> all.add(new Parts(null, null, lists, null, null)));
        List.<Set<Set<Long>>>of(Set.of(), Set.of(Set.of()), Set.of(Set.of(1L, 2L), Set.of(3L, 4L)),
            Set.of(Set.of(1L, 3L), Set.of(2L, 4L)), Set.of(Set.of(1L, 4L)), Set.of(Set.of(2L, 3L)))
            .forEach(sets -> all.add(new Parts(null, null, null, sets, null)));
        List.<Map<Long, Long>>of(Map.of(), Map.of(0L, 0L), Map.of(1L, 2L), Map.of(2L, 1L), Map.of(1L, 1L, 2L, 2L),
            Map.of(1L, 2L, 2L, 1L)).forEach(map -> all.add(new Parts(null, null, null, null, map)));
        assertEquals(all.size(), all.stream().map(parts -> hash(Parts.class, parts)).distinct().count());
    }

    @Test
    void theOrderOfListsAndDequesCounts() {
        record Listed(List<String> all) {}
        record Queued(Deque<String> all) {}
        record Vectored(TreePVector<String> all) {}
        assertTrue(countsOrder(Listed.class, Listed::new));
        assertTrue(countsOrder(Queued.class, all -> new Queued(new ArrayDeque<>(all))));
        assertTrue(countsOrder(Vectored.class, all -> new Vectored(TreePVector.from(all))));
    }

    @Test
    void theOrderOfSetsMapsAndDeclaredCollectionsDoesNotCount() {
        record Unordered(Set<String> set, SequencedSet<String> sequenced, Collection<String> list,
                         Map<String, Integer> map, SequencedMap<String, Integer> linked) {}
        assertFalse(countsOrder(Unordered.class, all -> {
            final SequencedMap<String, Integer> lengths = new LinkedHashMap<>();
            all.forEach(text -> lengths.put(text, text.length()));
            return new Unordered(new LinkedHashSet<>(all), new LinkedHashSet<>(all), all, lengths, lengths);
        }));
    }

    private static <V> boolean countsOrder(Class<V> type, Function<List<String>, V> value) {
        final List<String> all = List.of("a", "bb", "ccc");
        assertNotEquals(hash(type, value.apply(all)), hash(type, value.apply(all.subList(0, 2))));
        return hash(type, value.apply(all)) != hash(type, value.apply(all.reversed()));
    }

    @Test
    @SuppressWarnings("NullOptional") // a null must count as the empty optional
    void unusedAdditionsReorderingAndRenamesThatKeepTheStoredNameChangeNothing() {
        record Added(int limit, String owner, List<String> tags, Optional<String> note, OptionalLong due, long cents,
                     boolean isClosed, double rate) {}
        record Reordered(long cents, String owner) {}
        record Renamed(@JsonProperty("owner") String holder, long cents) {}
        final Account account = new Account("ada", 5);
        for (final Class<?> next : List.of(Added.class, Reordered.class, Renamed.class)) {
            assertEquals(hash(Account.class, account), hashAs(next, Account.class, account), next.getName());
        }
        assertEquals(hash(Account.class, account),
            hash(Added.class, new Added(0, "ada", null, null, null, 5, false, 0)));
        assertNotEquals(hash(Account.class, account),
            hash(Added.class, new Added(0, "ada", List.of(), null, null, 5, false, 0)));
    }

    sealed interface Event {}

    record Opened(Stage stage) implements Event {}

    enum Stage {
        NEW, DONE
    }

    sealed interface NextEvent {}

    record Closed(NextStage stage) implements NextEvent {}

    @JsonTypeName("Opened")
    record Begun(NextStage stage) implements NextEvent {
    }

    enum NextStage {
        LOST, @JsonProperty("DONE")
        FINISHED, NEW
    }

    @Test
    void casesAndConstantsCountByTheirStoredNames() {
        for (final Stage stage : Stage.values()) {
            assertEquals(hash(Event.class, new Opened(stage)), hashAs(NextEvent.class, Event.class, new Opened(stage)));
        }
        final long begun = hash(NextEvent.class, new Begun(NextStage.NEW));
        assertNotEquals(begun, hash(NextEvent.class, new Closed(NextStage.NEW)));
        assertNotEquals(begun, hash(NextEvent.class, new Begun(NextStage.LOST)));
    }

    enum ClashingStage {
        @JsonAlias("DONE")
        DONE, @JsonProperty("DONE")
        ARCHIVED
    }

    @Test
    void theQualifierOfAnAddedClashChangesNothing() {
        record Clashing(@JsonAlias("owner") String owner, @JsonProperty("owner") String heir, long cents) {}
        assertEquals(hash(Stage.class, Stage.DONE), hashAs(ClashingStage.class, Stage.class, Stage.DONE));
        assertEquals(hash(Account.class, new Account("ada", 5)),
            hashAs(Clashing.class, Account.class, new Account("ada", 5)));
    }

    @Test
    void aNewStoredNameNeedsARaise() {
        record Renamed(@JsonAlias("owner") String holder, long cents) {}
        final Account account = new Account("ada", 5);
        assertNotEquals(hash(Account.class, account), hashAs(Renamed.class, Account.class, account));
        assertEquals(hash(Renamed.class, new Renamed("ada", 5)), hashAs(Renamed.class, Account.class, account));
    }

    @Test
    void aConstructorsNewDefaultOrNormalisationNeedsARaise() {
        record Defaulted(String owner, long cents, String currency) {
            Defaulted {
                currency = Objects.requireNonNullElse(currency, "EUR");
            }
        }
        record Normalised(String owner, long cents) {
            Normalised {
                owner = owner.toUpperCase(Locale.ROOT);
            }
        }
        final Account account = new Account("ada", 5);
        final long defaulted = hashAs(Defaulted.class, Account.class, account);
        final long normalised = hashAs(Normalised.class, Account.class, account);
        assertNotEquals(hash(Account.class, account), defaulted);
        assertNotEquals(hash(Account.class, account), normalised);
        assertEquals(hash(Defaulted.class, new Defaulted("ada", 5, null)), defaulted, "as on a member that replays");
        assertEquals(hash(Normalised.class, new Normalised("ada", 5)), normalised, "as on a member that replays");
    }

    @Test
    void aFurtherMapNeedsARaiseEvenWhileItIsEmpty() {
        final long sums = hash(Long.class, 5L);
        final long further = StateMap.of(String.class, Long.class).hash();
        assertNotEquals(sums, StateHash.of(sums, further));
        assertNotEquals(StateHash.of(further, sums), StateHash.of(sums, further), "an entry counts in its own map");
    }

    @Test
    void allKindsOfMapsWithEqualEntriesHaveOneDigest() {
        record Plain(Map<String, Account> all) {}
        record Sorted(SortedMap<String, Account> all) {}
        record Persistent(TreePMap<String, Account> all) {}
        record Frozen(FrozenMap<String, Account> all) {}
        for (final Map<String, Account> all : List.<Map<String, Account>>of(Map.of(),
            Map.of("a", new Account("ada", 5), "b", new Account("bob", 0)))) {
            final FrozenMap<String, Account> frozen = frozen(String.class, Account.class, all);
            final long expected = hash(Plain.class, new Plain(all));
            assertEquals(expected, hash(Plain.class, new Plain(frozen)));
            assertEquals(expected, hash(Sorted.class, new Sorted(new TreeMap<>(all))));
            assertEquals(expected, hash(Persistent.class, new Persistent(TreePMap.from(all))));
            assertEquals(expected, hash(Frozen.class, new Frozen(frozen)));
        }
    }

    @Test
    void elementsAndKeysThatMergeInDecodingCountOnce() {
        record Merging(Set<Optional<String>> set, Map<Account, Long> map) {}
        final Map<Account, Long> twins = new IdentityHashMap<>();
        twins.put(new Account("ada", 5), 1L);
        twins.put(new Account("ada", 5), 1L);
        final Merging apart = new Merging(new HashSet<>(Arrays.asList(null, Optional.empty())), twins);
        final long merged = hash(Merging.class, new Merging(Set.of(Optional.empty()), new HashMap<>(twins)));
        assertEquals(merged, hash(Merging.class, apart));
        assertEquals(merged, restoredHash(String.class, Merging.class, Map.of("key", apart)));
        assertEquals(merged, hashAs(Merging.class, Merging.class, apart));
    }

    @Test
    void sampledValuesHaveOneHashAfterAPutARestoreAndARoundTrip() {
        SampleMaps.assertOneHash(Tree.class, 60, new SplittableRandom(1));
    }
}
