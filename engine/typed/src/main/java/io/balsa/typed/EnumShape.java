package io.balsa.typed;

import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/** Stores a constant by its name. */
final class EnumShape implements Shape {
    private final List<Enum<?>> constants;
    private final StoredNames names;

    EnumShape(Class<?> type) {
        constants = Stream.of(type.getEnumConstants()).<Enum<?>>map(constant -> (Enum<?>) constant).toList();
        names = new StoredNames(type, "constant", constants.stream()
            .map(constant -> new StoredNames.Member(constant.name(), Stream.of(type.getFields())
                .filter(field -> field.getName().equals(constant.name())).toList()))
            .toList());
    }

    @Override
    @SuppressWarnings("EnumOrdinal") // it finds the name, and is not stored
    public void writePresent(Object value, CborOutput out) {
        names.write(((Enum<?>) value).ordinal(), out);
    }

    @Override
    public Object readPresent(CborInput in) {
        return constants.get(names.read(in));
    }

    @Override
    public @Nullable Object sample(RandomGenerator random, int room) {
        return constants.isEmpty() ? null : constants.get(random.nextInt(constants.size()));
    }
}
