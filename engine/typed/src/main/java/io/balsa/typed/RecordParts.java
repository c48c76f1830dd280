package io.balsa.typed;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.util.ClassUtil;
import org.jspecify.annotations.Nullable;

/** Reaches the fields and the canonical constructor of a record. Accessors may compute, so they are passed over. */
final class RecordParts {
    private static final ClassValue<RecordParts> ALL = new ClassValue<>() {
        @Override
        protected RecordParts computeValue(Class<?> type) {
            try {
                return new RecordParts(type);
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException(type.getName() + " is no complete record: " + e, e);
            }
        }
    };

    private final Class<?> type;
    private final RecordComponent[] components;
    private final Field[] fields;
    private final Constructor<?> constructor;

    private RecordParts(Class<?> type) throws ReflectiveOperationException {
        this.type = type;
        components = type.getRecordComponents();
        constructor =
            type.getDeclaredConstructor(Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
        // Jackson asks for the access, so a module opens its records to that one module alone.
        ClassUtil.checkAndFixAccess(constructor, true);
        fields = new Field[components.length];
        for (int place = 0; place < fields.length; place++) {
            fields[place] = type.getDeclaredField(components[place].getName());
            ClassUtil.checkAndFixAccess(fields[place], true);
        }
    }

    static RecordParts of(Class<?> type) {
        return ALL.get(type);
    }

    int count() {
        return fields.length;
    }

    RecordComponent component(int place) {
        return components[place];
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
            if (e.getCause() instanceof VirtualMachineError exhausted) {
                throw exhausted;
            }
            throw new IllegalArgumentException(
                "the constructor of " + type.getSimpleName() + " refuses its components: " + e.getCause(),
                e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the constructor was made accessible", e);
        }
    }
}
