package io.balsa.typed.internal.codec;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.util.ClassUtil;
import org.jspecify.annotations.Nullable;

/**
 * Accesses the fields and the canonical constructor of a record by reflection. It bypasses the accessor methods, since
 * they may compute other values. A {@code place} is the index of a component.
 */
final class RecordParts {
    // A record's class retains these values, so they hold only JDK objects: one of Balsa's would leak its class loader.
    private static final ClassValue<RecordComponent[]> COMPONENTS = cached(Class::getRecordComponents);
    private static final ClassValue<Field[]> FIELDS = cached(RecordParts::fieldsOf);
    private static final ClassValue<Constructor<?>> CONSTRUCTORS = cached(RecordParts::constructorOf);

    private final Class<?> type;
    private final RecordComponent[] components;
    private final Field[] fields;
    private final Constructor<?> constructor;

    private interface Reflection<T> {
        T of(Class<?> type) throws ReflectiveOperationException;
    }

    private RecordParts(Class<?> type) {
        this.type = type;
        components = COMPONENTS.get(type);
        constructor = CONSTRUCTORS.get(type);
        fields = FIELDS.get(type);
    }

    /** Returns the parts of a record class, made accessible. Throws {@code IllegalArgumentException} if that fails. */
    static RecordParts of(Class<?> type) {
        return new RecordParts(type);
    }

    private static <T> ClassValue<T> cached(Reflection<T> reflection) {
        return new ClassValue<>() {
            @Override
            protected T computeValue(Class<?> type) {
                try {
                    return reflection.of(type);
                } catch (ReflectiveOperationException e) {
                    throw new IllegalArgumentException(type.getName() + " is no complete record: " + e, e);
                }
            }
        };
    }

    private static Constructor<?> constructorOf(Class<?> type) throws NoSuchMethodException {
        final Constructor<?> constructor = type.getDeclaredConstructor(
            Stream.of(COMPONENTS.get(type)).map(RecordComponent::getType).toArray(Class<?>[]::new));
        // Jackson asks for the access, so a module opens its records to that one module alone.
        ClassUtil.checkAndFixAccess(constructor, true);
        return constructor;
    }

    private static Field[] fieldsOf(Class<?> type) throws NoSuchFieldException {
        final RecordComponent[] components = COMPONENTS.get(type);
        final Field[] fields = new Field[components.length];
        for (int place = 0; place < fields.length; place++) {
            fields[place] = type.getDeclaredField(components[place].getName());
            ClassUtil.checkAndFixAccess(fields[place], true);
        }
        return fields;
    }

    int count() {
        return fields.length;
    }

    RecordComponent component(int place) {
        return components[place];
    }

    Field field(int place) {
        return fields[place];
    }

    Constructor<?> constructor() {
        return constructor;
    }

    /** Returns a component's name for messages, such as {@code Account.balance}. */
    String name(int place) {
        return type.getSimpleName() + "." + components[place].getName();
    }

    /** Returns the elements that may carry a component's annotations. */
    List<AnnotatedElement> carriers(int place) {
        return List.of(fields[place], components[place].getAccessor(), constructor.getParameters()[place]);
    }

    @Nullable
    Object get(Object record, int place) {
        try {
            return fields[place].get(record);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("the field was made accessible", e);
        }
    }

    /**
     * Calls the constructor.
     *
     * @throws IllegalArgumentException when it refuses the values
     */
    Object make(@Nullable Object[] values) {
        try {
            return constructor.newInstance(values);
        } catch (InvocationTargetException e) {
            return refuse(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the constructor was made accessible", e);
        }
    }

    /**
     * Always throws: a {@link VirtualMachineError} as it is, and any other failure of the constructor as an
     * {@link IllegalArgumentException}.
     */
    Object refuse(@Nullable Throwable failure) {
        if (failure instanceof VirtualMachineError exhausted) {
            throw exhausted;
        }
        throw new IllegalArgumentException(
            "the constructor of " + type.getSimpleName() + " refuses its components: " + failure, failure);
    }
}
