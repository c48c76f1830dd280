package exchange;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import org.pcollections.TreePSet;

/** Keeps each trader's fills until the trader confirms them, and answers the queries that wait for them. */
final class Fills {
    private static final int PAGE = 1000;

    /** Reports one side of a trade. Numbers rise across all traders, and serve each as its cursor. */
    record Fill(String trader, long number, long order, long price, long quantity) implements Comparable<Fill> {
        private static final Comparator<Fill> RANK = Comparator.comparing(Fill::trader).thenComparingLong(Fill::number);

        @Override public int compareTo(Fill other) { return RANK.compare(this, other); }
    }
    record Page(List<Fill> fills) {}
    record State(long lastNumber, TreePSet<Fill> kept) {}

    State state = new State(0, TreePSet.empty());
    /** Holds each trader's queries at this member, with their cursors. It is no part of the replicated state. */
    private final Map<String, Map<CompletableFuture<Page>, Long>> waiting = new HashMap<>();

    void add(OrderBook.Order order, long price, long quantity) {
        final Fill fill = new Fill(order.trader(), state.lastNumber + 1, order.id(), price, quantity);
        state = new State(fill.number, state.kept.plus(fill));
        waiting.getOrDefault(fill.trader, Map.of()).forEach((query, cursor) -> offer(query, fill.trader, cursor));
    }

    void confirm(String trader, long cursor) {
        state = new State(state.lastNumber, state.kept.minusAll(between(trader, Long.MIN_VALUE, cursor)));
    }

    /** Returns a future that completes as soon as the trader has fills after {@code cursor}. */
    CompletableFuture<Page> after(String trader, long cursor) {
        final CompletableFuture<Page> query = new CompletableFuture<>();
        final Map<CompletableFuture<Page>, Long> own = waiting.computeIfAbsent(trader, t -> new ConcurrentHashMap<>());
        own.put(query, cursor);
        query.whenComplete((page, cancelled) -> own.remove(query)); // Balsa cancels it on any thread
        offer(query, trader, cursor);
        return query;
    }

    private void offer(CompletableFuture<Page> query, String trader, long cursor) {
        final List<Fill> next = between(trader, cursor, Long.MAX_VALUE).stream().limit(PAGE).toList();
        if (!next.isEmpty()) { query.complete(new Page(next)); }
    }

    private TreePSet<Fill> between(String trader, long after, long upTo) {
        return state.kept.subSet(new Fill(trader, after, 0, 0, 0), false, new Fill(trader, upTo, 0, 0, 0), true);
    }
}
