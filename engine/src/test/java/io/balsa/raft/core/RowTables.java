package io.balsa.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Finds all that a core or a node keeps by row, for tests: in fields, however deep, of the engine's own classes. */
public final class RowTables {
    private static final Pattern ENGINE = Pattern.compile("io\\.balsa\\.raft(\\.core|\\.internal.*)?");

    private final List<Column> columns = new ArrayList<>();
    private final Set<Rows> rows = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());

    private RowTables() {
    }

    /** A field with something for each row. */
    private record Column(Object table, Field field, Object marks) {
        static boolean isOne(Object value, Field field) {
            return value != null && value.getClass().isArray() ? Array.getLength(value) == Rows.MAX
                : field.getType() == long.class && field.getName().endsWith("Rows");
        }

        /** Puts something into each row that a new one does not have. */
        static Column marked(Object table, Field field) throws IllegalAccessException {
            if (field.getType() == long.class) {
                field.setLong(table, -1);
                return new Column(table, field, null);
            }
            final Object array = field.get(table);
            final Class<?> type = array.getClass().componentType();
            final Object marks = Array.newInstance(type, Rows.MAX);
            for (int row = 0; row < Rows.MAX; row++) {
                if (type == boolean.class) {
                    Array.setBoolean(array, row, true);
                } else if (type.isPrimitive()) {
                    Array.setByte(array, row, (byte) 77);
                } else if (type == String.class) {
                    Array.set(array, row, "mark");
                }
                Array.set(marks, row, Array.get(array, row));
            }
            return new Column(table, field, marks);
        }

        boolean isMarked(int row) throws IllegalAccessException {
            return marks == null ? (field.getLong(table) >>> row & 1) == 1
                : Array.get(marks, row) != null && Array.get(marks, row).equals(Array.get(field.get(table), row));
        }

        /** Whether there is nothing to forget: no test can make what belongs there. */
        boolean isEmpty(int row) {
            return marks != null && Array.get(marks, row) == null;
        }

        @Override
        public String toString() {
            return field.getDeclaringClass().getSimpleName() + '.' + field.getName();
        }
    }

    /** What {@code owner} keeps for its peers, of which there must be three at least. */
    public static RowTables of(Object owner) throws IllegalAccessException {
        final RowTables tables = new RowTables();
        tables.collect(owner);
        return tables;
    }

    private void collect(Object owner) throws IllegalAccessException {
        if (owner == null || !ENGINE.matcher(owner.getClass().getPackageName()).matches()
            || owner.getClass().isHidden() || owner.getClass().isEnum() || !seen.add(owner)) {
            return;
        }
        if (owner instanceof Rows theirs) {
            rows.add(theirs);
            return;
        }
        for (final Field field : owner.getClass().getDeclaredFields()) {
            if (!Modifier.isStatic(field.getModifiers())) {
                field.setAccessible(true);
                if (Column.isOne(field.get(owner), field)) {
                    columns.add(Column.marked(owner, field));
                }
                collect(field.get(owner));
            }
        }
    }

    /** Gives the second row to a new peer and looks at what all tables have there, and beside it. */
    public void forgetARowThatIsGivenToAnotherPeer() throws IllegalAccessException {
        assertEquals(1, rows.size(), "all tables have the same rows");
        assertTrue(columns.size() > 10, columns::toString);
        final Rows all = rows.iterator().next();
        all.takeBack(all.id(1));
        all.give(1_000);
        assertEquals(1, all.rowOf(1_000));
        for (final Column column : columns) {
            assertFalse(column.isMarked(1), () -> column + " keeps what it knew of another peer");
            assertTrue(column.isEmpty(0) || column.isMarked(0), () -> column + " forgets too much");
            assertTrue(column.isEmpty(2) || column.isMarked(2), () -> column + " forgets too much");
        }
    }
}
