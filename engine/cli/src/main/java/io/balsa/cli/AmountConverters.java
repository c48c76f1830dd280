package io.balsa.cli;

import java.time.Duration;
import java.util.function.Function;

import io.balsa.node.shared.Amounts;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts the sizes and times that options take, in the syntax of {@link Amounts}. */
public final class AmountConverters {
    private AmountConverters() {
    }

    /** Converts a size to bytes. */
    public static final class Size implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return read(Amounts::bytes, text);
        }
    }

    /** Converts a time. */
    public static final class Time implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return read(Amounts::time, text);
        }
    }

    /** Converts a time, a day at most. */
    public static final class ShortTime implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return read(time -> Amounts.time(time, Duration.ofDays(1)), text);
        }
    }

    private static <T> T read(Function<String, T> syntax, String text) {
        try {
            return syntax.apply(text);
        } catch (final IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
