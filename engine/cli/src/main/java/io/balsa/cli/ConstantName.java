package io.balsa.cli;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the constants of an enum as they are typed: in lower case, with dashes. */
public abstract class ConstantName<E extends Enum<E>> implements ITypeConverter<E> {
    private final List<E> constants;

    protected ConstantName(Class<E> type) {
        constants = List.of(type.getEnumConstants());
    }

    public static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public E convert(String text) {
        return constants.stream().filter(one -> of(one).equals(text)).findFirst()
            .orElseThrow(() -> new TypeConversionException("'" + text + "' is none of "
                + constants.stream().map(ConstantName::of).collect(Collectors.joining(", "))));
    }
}
