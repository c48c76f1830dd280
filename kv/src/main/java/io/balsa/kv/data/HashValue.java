package io.balsa.kv.data;

import java.util.List;

/** Holds fields with values. Its parts are fields and values in turn. */
public record HashValue(ElementTable table) implements TableValue {
    public static final HashValue EMPTY = new HashValue(ElementTable.EMPTY);

    @Override
    public HashValue with(Element added) {
        return new HashValue(table.with(added));
    }

    @Override
    public HashValue without(Element present) {
        return new HashValue(table.without(present));
    }

    @Override
    public ValueType type() {
        return ValueType.HASH;
    }

    @Override
    public int partCount() {
        return 2 * size();
    }

    @Override
    public Iterable<byte[]> parts() {
        return table.parts(field -> List.of(field.name(), field.value()));
    }
}
