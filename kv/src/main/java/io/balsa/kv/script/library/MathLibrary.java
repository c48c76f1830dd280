package io.balsa.kv.script.library;

import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Function;

import io.balsa.kv.script.lua.LuaException;
import io.balsa.kv.script.lua.LuaTable;
import io.balsa.kv.script.lua.Numbers;

/** Provides {@code math}. */
final class MathLibrary {
    private MathLibrary() {
    }

    static LuaTable create() {
        return new Library()
            .constant("pi", Math.PI)
            .constant("huge", Double.POSITIVE_INFINITY)
            .function("abs", unary(Math::abs))
            .function("ceil", unary(Math::ceil))
            .function("floor", unary(Math::floor))
            .function("sqrt", unary(Math::sqrt))
            .function("exp", unary(Math::exp))
            .function("log", unary(Math::log))
            .function("log10", unary(Math::log10))
            .function("sin", unary(Math::sin))
            .function("cos", unary(Math::cos))
            .function("tan", unary(Math::tan))
            .function("asin", unary(Math::asin))
            .function("acos", unary(Math::acos))
            .function("atan", unary(Math::atan))
            .function("sinh", unary(Math::sinh))
            .function("cosh", unary(Math::cosh))
            .function("tanh", unary(Math::tanh))
            .function("deg", unary(Math::toDegrees))
            .function("rad", unary(Math::toRadians))
            .function("atan2", in -> Math.atan2(in.number(1), in.number(2)))
            .function("pow", in -> Math.pow(in.number(1), in.number(2)))
            .function("fmod", in -> in.number(1) % in.number(2))
            .function("mod", in -> in.number(1) % in.number(2))
            .function("ldexp", in -> Math.scalb(in.number(1), in.integer(2)))
            .function("min", in -> fold(in, (least, next) -> next < least ? next : least))
            .function("max", in -> fold(in, (most, next) -> next > most ? next : most))
            .multiple("modf", in -> wholeAndFraction(in.number(1)))
            .multiple("frexp", in -> mantissaAndExponent(in.number(1)))
            .function("random", MathLibrary::random)
            .procedure("randomseed", in -> in.lua().seed((int) Numbers.truncate(in.number(1))))
            .build();
    }

    private static Function<Arguments, Object> unary(DoubleUnaryOperator operation) {
        return in -> operation.applyAsDouble(in.number(1));
    }

    private static double fold(Arguments in, DoubleBinaryOperator operation) {
        double result = in.number(1);
        for (int i = 2; i <= in.count(); i++) {
            result = operation.applyAsDouble(result, in.number(i));
        }
        return result;
    }

    private static Object[] wholeAndFraction(double number) {
        final double whole = number < 0 ? Math.ceil(number) : Math.floor(number);
        return new Object[] {whole, Math.copySign(Double.isInfinite(number) ? 0 : number - whole, number)};
    }

    private static Object[] mantissaAndExponent(double number) {
        if (number == 0 || !Double.isFinite(number)) {
            return new Object[] {number, 0.0};
        }
        final int shift = Math.abs(number) < Double.MIN_NORMAL ? Double.PRECISION : 0;
        final int exponent = Math.getExponent(Math.scalb(number, shift)) - shift + 1;
        return new Object[] {Math.scalb(number, -exponent), (double) exponent};
    }

    private static double random(Arguments in) {
        final double fraction = in.lua().nextRandom();
        if (in.count() == 0) {
            return fraction;
        }
        if (in.count() > 2) {
            throw new LuaException("wrong number of arguments");
        }
        final double low = in.count() == 1 ? 1 : in.integer(1);
        final double high = in.integer(in.count());
        if (low > high) {
            throw in.bad(in.count(), "interval is empty");
        }
        return Math.floor(fraction * (high - low + 1)) + low;
    }
}
