package io.balsa.typed.internal.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

import io.balsa.typed.FrozenMap;
import io.balsa.typed.FrozenMap.Change;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.StateMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TreeComparisonTest {
    /** Leaves hold four such values, so a few hundred entries need a second level of branches. */
    private static final String LONG_TEXT = "x".repeat(200);

    record Stored(FrozenMap<Integer, String> map) {}

    record Moment(FrozenMap<Integer, String> frozen, Map<Integer, String> model) {}

    record Tags(Set<String> all) {}

    record Account(int id, long balance) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Account account && account.id == id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    record Accounts(Set<Account> all) {}

    /** The digest ignores the order of a declared {@code Collection}. */
    record Steps(Collection<Integer> all) {}

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void anyTwoMomentsOfAHistoryDifferAsTheirModelsDo(long seed) {
        final RandomGenerator random = new SplittableRandom(seed);
        final StateMap<Integer, String> map = StateMap.of(Integer.class, String.class);
        final TreeMap<Integer, String> model = new TreeMap<>();
        final List<Moment> moments = new ArrayList<>(List.of(new Moment(map.freeze(), Map.of())));
        final RecordCodec<Stored> codec = RecordCodec.of(Stored.class);
        for (int round = 0; round < 60; round++) {
            final int from = random.nextInt(1500);
            switch (random.nextInt(10)) {
                case 0 -> {
                    final int to = from + random.nextInt(1500);
                    map.subMap(from / 2, to).clear();
                    model.subMap(from / 2, to).clear();
                }
                case 1 -> {
                    final Moment past = moments.get(random.nextInt(moments.size()));
                    map.restore(random.nextBoolean() ? past.frozen
                        : codec.decode(codec.exact().encode(new Stored(past.frozen))).map());
                    model.clear();
                    model.putAll(past.model);
                }
                default -> {
                    for (int left = 1 << random.nextInt(11); left > 0; left--) {
                        final int key = random.nextInt(1500);
                        final String value = random.nextInt(3) + (key % 5 == 0 ? "" : LONG_TEXT);
                        if (random.nextInt(4) == 0) {
                            assertEquals(model.remove(key), map.remove(key));
                        } else {
                            assertEquals(model.put(key, value), map.put(key, value));
                        }
                    }
                }
            }
            final Moment now = new Moment(map.freeze(), new TreeMap<>(model));
            for (final Moment other : List.of(moments.getLast(), moments.get(random.nextInt(moments.size())), now)) {
                assertEquals(changes(other.model, now.model), now.frozen.changesSince(other.frozen));
                assertEquals(changes(now.model, other.model), other.frozen.changesSince(now.frozen));
            }
            moments.add(now);
        }
    }

    @Test
    void theOpenedPagesFollowTheChangesWhileTheTreeGrowsAndShrinks() {
        final RandomGenerator random = new SplittableRandom(1);
        final StateMap<Integer, String> map = StateMap.of(Integer.class, String.class);
        final List<Integer> keys = new ArrayList<>();
        FrozenMap<Integer, String> before = map.freeze();
        int most = 0;
        for (int step = 0; step < 6000; step++) {
            if (step < 3000) {
                keys.add(random.nextInt(1 << 16) * 3000 + step);
                map.put(keys.getLast(), LONG_TEXT);
            } else {
                map.remove(keys.get(step - 3000));
            }
            final FrozenMap<Integer, String> after = map.freeze();
            assertEquals(1, after.changesSince(before).size());
            most = Math.max(most, Math.max(openedPages(before, after), openedPages(after, before)));
            assertEquals(0, openedPages(after, map.freeze()));
            before = after;
        }
        assertTrue(most <= 16, "one change opened " + most + " pages of about 1,000");
    }

    @Test
    void aRemovedRangeCostsItsOwnPages() {
        final StateMap<Integer, String> map = StateMap.of(Integer.class, String.class);
        for (int key = 0; key < 20_000; key++) {
            map.put(key, LONG_TEXT);
        }
        final FrozenMap<Integer, String> before = map.freeze();
        map.headMap(400).clear();
        final FrozenMap<Integer, String> after = map.freeze();
        assertEquals(400, after.changesSince(before).size());
        assertTrue(openedPages(before, after) < 250 && openedPages(after, before) < 250);
    }

    @Test
    void aKeyThatOnlyComparesAsEqualIsRemovedAndAdded() {
        final BigDecimal coarse = new BigDecimal("1.0");
        final BigDecimal fine = new BigDecimal("1.00");
        final StateMap<BigDecimal, String> map = StateMap.of(BigDecimal.class, String.class);
        map.put(coarse, "a");
        final FrozenMap<BigDecimal, String> first = map.freeze();
        map.put(fine, "b");
        assertEquals(List.of(new Change<>(coarse, "a", "b")), map.freeze().changesSince(first));
        map.remove(fine);
        map.put(fine, "a");
        assertEquals(List.of(new Change<>(coarse, "a", null), new Change<>(fine, null, "a")),
            map.freeze().changesSince(first));
    }

    @Test
    void equalValuesWithDifferentBytesAreNoChange() {
        final Tags one = new Tags(new LinkedHashSet<>(List.of("a", "b")));
        final Tags other = new Tags(new LinkedHashSet<>(List.of("b", "a")));
        final RecordCodec<Tags> codec = RecordCodec.of(Tags.class);
        assertFalse(Arrays.equals(codec.exact().encode(one), codec.exact().encode(other)));
        assertEquals(0, countChanges(Tags.class, one, other));
    }

    @Test
    void differentValuesWithEqualDigestsAreAChange() {
        final Steps one = new Steps(List.of(1, 2));
        final Steps other = new Steps(List.of(2, 1));
        assertEquals(holding(Steps.class, one).hash(), holding(Steps.class, other).hash());
        assertEquals(1, countChanges(Steps.class, one, other));
    }

    @Test
    void aRecordsOwnEqualsHidesNoChange() {
        assertEquals(1, countChanges(Account.class, new Account(1, 10), new Account(1, 20)));
        assertEquals(1, countChanges(Accounts.class, new Accounts(Set.of(new Account(1, 10))),
            new Accounts(Set.of(new Account(1, 20)))));
    }

    private static <V> int countChanges(Class<V> type, V before, V after) {
        return holding(type, after).freeze().changesSince(holding(type, before).freeze()).size();
    }

    private static <V> StateMap<Integer, V> holding(Class<V> type, V value) {
        final StateMap<Integer, V> map = StateMap.of(Integer.class, type);
        map.put(1, value);
        return map;
    }

    private static int openedPages(FrozenMap<?, ?> earlier, FrozenMap<?, ?> later) {
        return TreeComparison.compare(PageTree.of(earlier), PageTree.of(later), (key, before, after) -> {});
    }

    private static List<Change<Integer, String>> changes(Map<Integer, String> before, Map<Integer, String> after) {
        final Set<Integer> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        return keys.stream().filter(key -> !Objects.equals(before.get(key), after.get(key)))
            .map(key -> new Change<>(key, before.get(key), after.get(key))).toList();
    }
}
