package io.balsa.kv.data;

import java.util.List;

/** Holds distinct members, which are its parts. */
public record SetValue(ElementTable table) implements TableValue {
    public static final SetValue EMPTY = new SetValue(ElementTable.EMPTY);

    @Override
    public SetValue with(Element added) {
        return new SetValue(table.withIfAbsent(added));
    }

    @Override
    public SetValue without(Element present) {
        return new SetValue(table.without(present));
    }

    /** Removes distinct members of this set. */
    public SetValue withoutAll(List<Element> present) {
        return new SetValue(table.withoutAll(present));
    }

    @Override
    public ValueType type() {
        return ValueType.SET;
    }

    @Override
    public int partCount() {
        return size();
    }

    @Override
    public Iterable<byte[]> parts() {
        return table.parts(member -> List.of(member.name()));
    }
}
