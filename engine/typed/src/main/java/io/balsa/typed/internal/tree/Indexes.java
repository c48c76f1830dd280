package io.balsa.typed.internal.tree;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiFunction;

import org.jspecify.annotations.Nullable;

/** Changes a map together with its {@link Index}es, so that all of them change, or none. */
public final class Indexes {
    private final PageTree map;
    private final List<Index> all = new ArrayList<>();

    Indexes(PageTree map) {
        this.map = map;
    }

    /** Gives {@code map} a further index, and returns all of that. */
    public static IndexRange add(PageTree map, EntryType keys,
                                 BiFunction<Object, Object, ? extends @Nullable Collection<?>> function) {
        if (UndoLog.steps() != null) {
            throw new IllegalStateException("an index of " + map.codec.name() + " is made within a savepoint, which"
                + " cannot take that back; make each index once, in the field beside its map");
        }
        final Index index = new Index(map.codec, keys, function);
        index.tree.replaceBy(index.build(map));
        map.indexes().all.add(index);
        return new IndexRange(index.tree, KeyRange.ALL, false);
    }

    /** Writes {@code entry} to the map, and follows its value from {@code before} to {@code after}, or null. */
    void write(Position at, @Nullable Slice entry, Object key, @Nullable Object before, @Nullable Object after) {
        final List<Index.Step> steps = new ArrayList<>();
        for (final Index index : all) {
            index.plan(key, before, after, steps);
        }
        int done = 0;
        try {
            for (; done < steps.size(); done++) {
                steps.get(done).apply();
            }
            map.write(at, entry);
            done = 0;
        } finally {
            while (done > 0) {
                steps.get(--done).undo();
            }
        }
    }

    /** Makes the indexes those of {@code entries}, which are about to replace the map's. */
    void rebuild(PageTree entries) {
        final List<PageTree> built = all.stream().map(index -> index.build(entries)).toList();
        for (int at = 0; at < built.size(); at++) {
            all.get(at).tree.replaceBy(built.get(at));
        }
    }
}
