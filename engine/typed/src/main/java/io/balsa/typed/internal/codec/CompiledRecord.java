package io.balsa.typed.internal.codec;

import static java.lang.invoke.MethodHandles.catchException;
import static java.lang.invoke.MethodHandles.collectArguments;
import static java.lang.invoke.MethodHandles.constant;
import static java.lang.invoke.MethodHandles.dropArguments;
import static java.lang.invoke.MethodHandles.empty;
import static java.lang.invoke.MethodHandles.filterArguments;
import static java.lang.invoke.MethodHandles.foldArguments;
import static java.lang.invoke.MethodHandles.guardWithTest;
import static java.lang.invoke.MethodHandles.lookup;
import static java.lang.invoke.MethodHandles.permuteArguments;
import static java.lang.invoke.MethodType.methodType;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.function.BinaryOperator;

import org.agrona.LangUtil;

/**
 * Writes, checks, digests and reads one record by trees of method handles. The JIT inlines each tree, so a value needs
 * neither boxes nor an array of arguments. Bytes, errors and calls of the constructor are those of {@link
 * RecordShape}'s reflection: the members of a group switch from reflection to this class at different times, and must
 * not diverge.
 */
final class CompiledRecord {
    /** Limits the width of a compiled record: a method handle takes 254 argument slots, and a long needs two. */
    static final int MAX_COMPONENTS = 120;

    private final MethodHandle writer;
    private final MethodHandle checker;
    private final MethodHandle reader;
    private final MethodHandle digester;

    CompiledRecord(RecordShape shape, RecordParts parts, List<ComponentHandles> components)
        throws ReflectiveOperationException {
        final int count = components.size();
        final MethodHandle[] writers = new MethodHandle[count];
        final MethodHandle[] viewers = new MethodHandle[count];
        final MethodHandle[] comparers = new MethodHandle[count];
        final MethodHandle[] readers = new MethodHandle[count];
        final MethodHandle[] digesters = new MethodHandle[count];
        for (int place = 0; place < count; place++) {
            final ComponentHandles component = components.get(place);
            writers[place] = component.writer();
            viewers[place] = component.viewer();
            comparers[place] = component.comparer();
            readers[place] = component.reader();
            digesters[place] = component.digester();
        }
        final MethodHandle constructor = constructorOf(parts);
        writer = count == 0 ? empty(methodType(void.class, Object.class, CborOutput.class))
            : join(writers, 0, count, (first, second) -> foldArguments(second, first));
        final MethodHandle comparer = count == 0 ? verdict(true)
            : join(comparers, 0, count, (first, second) -> guardWithTest(first, second, verdict(false)));
        checker = foldArguments(comparer, feed(dropArguments(constructor, 0, Object.class), viewers));
        reader = feed(finisher(shape, constructor), readers);
        final MethodHandle sum = lookup().findStatic(Long.class, "sum", methodType(long.class, long.class, long.class));
        final MethodType digesting = methodType(long.class, Object.class, DigestWalk.class);
        digester = count == 0 ? empty(digesting)
            : join(digesters, 0, count, (first, second) -> permuteArguments(
                collectArguments(collectArguments(sum, 1, second), 0, first), digesting, 0, 1, 0, 1));
    }

    /**
     * Returns the constructor as a handle of type {@code (components) Object}, which fails as {@link RecordParts#make}
     * does.
     */
    private static MethodHandle constructorOf(RecordParts parts) throws ReflectiveOperationException {
        final MethodHandle constructor = lookup().unreflectConstructor(parts.constructor()).asFixedArity();
        return catchException(constructor.asType(constructor.type().changeReturnType(Object.class)), Throwable.class,
            lookup().bind(parts, "refuse", methodType(Object.class, Throwable.class)));
    }

    /**
     * Returns a handle of type {@code (CborInput, components) Object} that creates the record. If the map has unread
     * entries, because of an alias or a different order, {@code shape} reads them first. So each byte is read once.
     */
    private static MethodHandle finisher(RecordShape shape, MethodHandle constructor)
        throws ReflectiveOperationException {
        final MethodHandle atEnd = dropArguments(constructor, 0, CborInput.class);
        final MethodHandle rest =
            lookup().bind(shape, "readRest", methodType(Object.class, CborInput.class, Object[].class))
                .asCollector(Object[].class, constructor.type().parameterCount()).asType(atEnd.type());
        return guardWithTest(lookup().findVirtual(CborInput.class, "hasNext", methodType(boolean.class)), rest, atEnd);
    }

    /**
     * Turns {@code target}, of type {@code (source, components) Object}, into {@code (source) Object}. Each of the
     * {@code suppliers} computes one component from the source, from left to right.
     */
    private static MethodHandle feed(MethodHandle target, MethodHandle[] suppliers) {
        return permuteArguments(filterArguments(target, 1, suppliers),
            methodType(Object.class, target.type().parameterType(0)), new int[1 + suppliers.length]);
    }

    /**
     * Joins the steps in a balanced tree, since the JIT inlines only to a fixed depth. It covers the non-empty range
     * from {@code from} to just before {@code to}, and {@code pair} combines an earlier step with a later one.
     */
    private static MethodHandle join(MethodHandle[] steps, int from, int to, BinaryOperator<MethodHandle> pair) {
        final int middle = (from + to) >>> 1;
        return to - from == 1 ? steps[from]
            : pair.apply(join(steps, from, middle, pair), join(steps, middle, to, pair));
    }

    private static MethodHandle verdict(boolean isSame) {
        return dropArguments(constant(boolean.class, isSame), 0, Object.class, Object.class);
    }

    /**
     * Writes the name and value of each component that is neither null nor absent. The caller opens and ends the map.
     */
    void write(Object record, CborOutput out) {
        try {
            writer.invokeExact(record, out);
        } catch (Throwable e) {
            throw rethrow(e);
        }
    }

    /**
     * Returns whether the constructor rebuilds an equal record from unmodifiable views of its components.
     *
     * @throws IllegalArgumentException when it refuses them
     */
    boolean comesBack(Object record) {
        try {
            return (boolean) checker.invokeExact(record);
        } catch (Throwable e) {
            throw rethrow(e);
        }
    }

    /** Returns the sum of the digests of the components that are neither null nor absent, each with its name. */
    long sumOfDigests(Object record, DigestWalk walk) {
        try {
            return (long) digester.invokeExact(record, walk);
        } catch (Throwable e) {
            throw rethrow(e);
        }
    }

    /** Reads the components of an open CBOR map to its end, and returns the record. */
    Object read(CborInput in) {
        try {
            return (Object) reader.invokeExact(in);
        } catch (Throwable e) {
            throw rethrow(e);
        }
    }

    /**
     * Throws {@code failure} unchanged, even if it is checked. The return type only lets callers write {@code throw}.
     */
    private static AssertionError rethrow(Throwable failure) {
        LangUtil.rethrowUnchecked(failure);
        return new AssertionError(failure);
    }
}
