package io.balsa.kv.script.library;

import static io.balsa.kv.script.lua.Constant.NIL;

import java.util.Arrays;
import java.util.Iterator;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

import io.balsa.kv.script.lua.LuaException;
import io.balsa.kv.script.lua.LuaFunction;
import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.LuaValues;

/** Provides {@code table}. */
final class TableLibrary {
    private TableLibrary() {
    }

    static LuaTable create() {
        return new Library()
            .function("getn", in -> (double) in.table(1).length())
            .function("maxn", in -> in.table(1).keys(in.budget()).stream()
                .mapToDouble(key -> key instanceof Double number ? number : 0).reduce(0, Math::max))
            .procedure("insert", TableLibrary::insert)
            .multiple("remove", TableLibrary::remove)
            .function("concat", TableLibrary::concat)
            .procedure("sort", TableLibrary::sort)
            .multiple("foreach", in -> visit(in, in.table(1).keys(in.budget()).iterator()))
            .multiple("foreachi",
                in -> visit(in, Stream.iterate(1.0, i -> i + 1).limit(in.table(1).length()).iterator()))
            .build();
    }

    private static void insert(Arguments in) {
        final LuaTable table = in.table(1);
        if (in.count() != 2 && in.count() != 3) {
            throw new LuaException("wrong number of arguments to 'insert'");
        }
        final int end = table.length() + 1;
        final long position = in.count() == 2 ? end : in.integer(2);
        in.budget().step(Math.max(0, end - position));
        for (long i = end; i > position; i--) {
            table.set((double) i, table.element(i - 1), in.budget());
        }
        table.set((double) position, in.get(in.count()), in.budget());
    }

    private static Object[] remove(Arguments in) {
        final LuaTable table = in.table(1);
        final int last = table.length();
        final int position = in.integer(2, last);
        if (position < 1 || position > last) {
            return LuaValues.none();
        }
        final Object removed = table.element(position);
        in.budget().step(last - position);
        for (long i = position; i <= last; i++) {
            table.set((double) i, table.element(i + 1), in.budget());
        }
        return new Object[] {removed};
    }

    private static Object concat(Arguments in) {
        final LuaTable table = in.table(1);
        final String separator = in.get(2) == NIL ? "" : in.string(2);
        final int last = in.integer(4, table.length());
        final Output out = new Output(in.budget());
        for (long i = in.integer(3, 1); i <= last; i++) {
            in.budget().step(1);
            final Object value = table.element(i);
            if (!LuaValues.isText(value)) {
                throw new LuaException(
                    "invalid value (" + LuaValues.type(value) + ") at index " + i + " in table for 'concat'");
            }
            out.add(LuaValues.text(value, in.budget())).add(i < last ? separator : "");
        }
        return out.toString();
    }

    private static Object[] visit(Arguments in, Iterator<?> keys) {
        final LuaFunction visitor = in.callback(2);
        while (keys.hasNext()) {
            final Object key = keys.next();
            final Object result = in.lua().apply(visitor, key, in.table(1).get(key, in.budget()));
            if (result != NIL) {
                return new Object[] {result};
            }
        }
        return LuaValues.none();
    }

    /** Sorts by merging, without recursion. The JDK's sort would throw on the inconsistent orders of scripts. */
    private static void sort(Arguments in) {
        final LuaTable table = in.table(1);
        final BiPredicate<Object, Object> less = in.get(2) == NIL ? (a, b) -> in.lua().less(a, b, false)
            : (a, b) -> LuaValues.isTrue(in.lua().apply(in.callback(2), a, b));
        final int length = table.length();
        in.budget().allocate(16L * length);
        Object[] values = new Object[length];
        Arrays.setAll(values, i -> table.element(i + 1L));
        for (int width = 1; width < length; width *= 2) {
            in.budget().step(length);
            values = mergeRuns(values, width, less);
        }
        for (int i = 0; i < length; i++) {
            table.set(i + 1.0, values[i], in.budget());
        }
    }

    private static Object[] mergeRuns(Object[] values, int width, BiPredicate<Object, Object> less) {
        final Object[] merged = new Object[values.length];
        for (int start = 0; start < values.length; start += 2 * width) {
            final int middle = Math.min(start + width, values.length);
            final int end = Math.min(middle + width, values.length);
            int left = start;
            int right = middle;
            for (int i = start; i < end; i++) {
                final boolean takeRight = left == middle || right < end && less.test(values[right], values[left]);
                merged[i] = values[takeRight ? right++ : left++];
            }
        }
        return merged;
    }
}
