package io.balsa.typed.internal.codec;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Currency;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

import io.balsa.typed.RecordCodec;
import org.jspecify.annotations.Nullable;

/** Holds the {@linkplain Shape shapes} of the JDK's plain values. Those of times are in {@link TimeScalars}. */
final class Scalars {
    private static final Map<Class<?>, Scalar<?>> ALL = new HashMap<>();
    /** The types of {@code ALL} that the {@linkplain RecordCodec former form} keeps without loss. */
    private static final Set<Class<?>> FORMER;

    static {
        addPrimitives();
        add(new Scalar<>(String.class, CborOutput::text, CborInput::text,
            () -> List.of("", "a", "a", "b", "b", "c", " ", "Gr\u00fc\u00dfe", "\uD83D", "x".repeat(300))));
        add(new Scalar<>(byte[].class, (out, bytes) -> out.string(Cbor.BYTES, bytes), CborInput::bytes,
            () -> List.of(new byte[0], new byte[] {0, -1}, new byte[300])));
        add(new Scalar<>(Void.class, (out, none) -> out.put(Cbor.NULL), in -> {
            throw new IllegalArgumentException("the bytes hold a value in place of Void");
        }, List::of));
        addNumbers();
        FORMER = Set.copyOf(ALL.keySet());
        addText(Currency.class, Currencies::of, "EUR", "JPY");
        add(Links.SHAPE);
    }

    private Scalars() {
    }

    /** Returns the shape of a plain value or a time, or null if the type is no supported scalar. */
    static @Nullable Shape of(Class<?> type) {
        return isTime(type) ? TimeScalars.of(type) : ALL.get(type);
    }

    /** Returns whether the former form keeps every value of this type. */
    static boolean isFormer(Class<?> type) {
        return isTime(type) ? TimeScalars.isFormer(type) : FORMER.contains(type);
    }

    private static boolean isTime(Class<?> type) {
        return type.getPackageName().equals("java.time");
    }

    private static void addPrimitives() {
        add(boolean.class, false, new Scalar<>(Boolean.class, (out, value) -> out.put(value ? Cbor.TRUE : Cbor.FALSE),
            CborInput::readBoolean, () -> List.of(false, true)));
        add(byte.class, (byte) 0, new Scalar<>(Byte.class, (out, value) -> out.writeLong(value),
            in -> (byte) in.readLong(Byte.MIN_VALUE, Byte.MAX_VALUE),
            () -> List.of((byte) 0, (byte) 1, (byte) -1, Byte.MIN_VALUE, Byte.MAX_VALUE)));
        add(short.class, (short) 0, new Scalar<>(Short.class, (out, value) -> out.writeLong(value),
            in -> (short) in.readLong(Short.MIN_VALUE, Short.MAX_VALUE),
            () -> List.of((short) 0, (short) 1, (short) -1, Short.MIN_VALUE, Short.MAX_VALUE)));
        add(char.class, '\0', new Scalar<>(Character.class, (out, value) -> out.writeLong(value),
            in -> (char) in.readLong(0, Character.MAX_VALUE),
            () -> List.of('\0', 'a', Character.MIN_SURROGATE, Character.MAX_VALUE)));
        add(int.class, 0, new Scalar<>(Integer.class, (out, value) -> out.writeLong(value), Scalars::integer,
            () -> List.of(0, 1, 1, 2, 3, 7, 100, 256, -1, Integer.MIN_VALUE, Integer.MAX_VALUE)));
        add(long.class, 0L, new Scalar<>(Long.class, CborOutput::writeLong, CborInput::readLong,
            () -> List.of(0L, 1L, 1L, 2L, 3L, 7L, 100L, 65_536L, 1L << 32, -1L, Long.MIN_VALUE, Long.MAX_VALUE)));
        add(float.class, 0f, new Scalar<>(Float.class,
            (out, value) -> out.bits(Cbor.FLOAT, Float.floatToIntBits(value), Float.BYTES),
            in -> Float.intBitsToFloat((int) in.bits(Cbor.FLOAT, Float.BYTES)),
            () -> List.of(0f, -0f, 1f, -0.1f, Float.MIN_VALUE, Float.MAX_VALUE, Float.NaN, Float.NEGATIVE_INFINITY)));
        add(double.class, 0d, new Scalar<>(Double.class,
            (out, value) -> out.bits(Cbor.DOUBLE, Double.doubleToLongBits(value), Double.BYTES),
            in -> Double.longBitsToDouble(in.bits(Cbor.DOUBLE, Double.BYTES)),
            () -> List.of(0d, -0d, 1d, -0.1, Double.MIN_VALUE, Double.MAX_VALUE, Double.NaN,
                Double.POSITIVE_INFINITY)));
    }

    private static void addNumbers() {
        add(new Scalar<>(BigInteger.class, Scalars::writeBig, Scalars::readBig,
            () -> List.of(BigInteger.ZERO, BigInteger.ONE, BigInteger.valueOf(3), BigInteger.valueOf(-1),
                BigInteger.TWO.pow(63), BigInteger.TWO.pow(70).negate())));
        add(new Scalar<>(BigDecimal.class, Scalars::writeDecimal, in -> new BigDecimal(in.text()),
            () -> Stream.of("0", "0.00", "1", "3", "1.500", "-0.01", "1E+30", "-92233720368547758090.1")
                .map(BigDecimal::new).toList()));
        add(new Scalar<>(UUID.class, (out, id) -> out.text(id.toString()), CborInput::id,
            () -> List.of(new UUID(0, 0), new UUID(0, 1), new UUID(-1, -1))));
    }

    private static void add(Scalar<?> scalar) {
        ALL.put(scalar.type(), scalar);
    }

    /** Registers both the box and its primitive, for which a missing component reads as {@code zero}. */
    private static <T> void add(Class<T> primitive, T zero, Scalar<T> box) {
        add(box);
        ALL.put(primitive, box.orElse(zero));
    }

    private static <T> void addText(Class<T> type, Function<String, T> parser, String... edges) {
        add(text(type, parser, edges));
    }

    /**
     * Returns the shape of a value that is stored as its text. {@code edges} are the texts of the values that sampling
     * chooses from.
     */
    static <T> Scalar<T> text(Class<T> type, Function<String, T> parser, String... edges) {
        return new Scalar<>(type, (out, value) -> out.text(value.toString()), in -> parser.apply(in.text()),
            () -> Stream.of(edges).map(parser).toList());
    }

    static int integer(CborInput in) {
        return (int) in.readLong(Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    /** A subclass may have a text of its own, such as an amount with its currency. */
    private static void writeDecimal(CborOutput out, BigDecimal value) {
        out.text((value.getClass() == BigDecimal.class ? value : new BigDecimal(value.unscaledValue(), value.scale()))
            .toString());
    }

    private static void writeBig(CborOutput out, BigInteger value) {
        out.string(Cbor.BYTES, value.toByteArray());
    }

    private static BigInteger readBig(CborInput in) {
        return new BigInteger(in.bytes());
    }
}
