package io.balsa.benchmarks.drill;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Stands between a client and the store, and loses or doubles writes or repeats old answers. */
final class BuggyStore implements Function<List<List<String>>, StoreConnection.Answer> {
    private static final Set<String> WRITES = Set.of("SET", "RPUSH", "APPEND", "EVAL");

    private final Function<List<List<String>>, StoreConnection.Answer> store;
    private final Bug bug;
    private final Map<List<List<String>>, StoreConnection.Answer> firstAnswers = new HashMap<>();
    private long operations;

    BuggyStore(Function<List<List<String>>, StoreConnection.Answer> store, Bug bug) {
        this.store = store;
        this.bug = bug;
    }

    @Override
    public StoreConnection.Answer apply(List<List<String>> commands) {
        final Bug now = bug.at(++operations);
        final boolean isWrite = commands.stream().anyMatch(words -> WRITES.contains(words.getFirst()));
        if (isWrite && now == Bug.LOST) {
            return new StoreConnection.Done(List.of());
        }
        final StoreConnection.Answer answer = store.apply(commands);
        if (isWrite && now == Bug.DOUBLED) {
            return store.apply(commands);
        }
        if (!isWrite && bug == Bug.STALE) {
            firstAnswers.putIfAbsent(commands, answer);
            return now == Bug.STALE ? firstAnswers.get(commands) : answer;
        }
        return answer;
    }
}
