package io.balsa.manual;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Reaches the product's private parts, so that they can stay out of the public API. */
final class Reflection {
    private Reflection() {
    }

    static Class<?> type(String belowBalsa) throws ClassNotFoundException {
        return Class.forName("io.balsa." + belowBalsa);
    }

    /** Reads a path such as {@code a.b}, and gives an empty optional for null. A class has its static fields. */
    static Object field(Object owner, String path) throws ReflectiveOperationException {
        Object value = owner;
        for (final String name : path.split("\\.", -1)) {
            final Field field = classOf(value).getDeclaredField(name);
            field.setAccessible(true);
            value = Objects.requireNonNullElse(field.get(value), Optional.empty());
        }
        return value;
    }

    /** Calls the method with this name and number of arguments. A class has its static methods. */
    static Object call(Object owner, String name, Object... arguments) throws ReflectiveOperationException {
        final Method method = Stream.of(classOf(owner).getDeclaredMethods())
            .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length).findFirst()
            .orElseThrow(() -> new NoSuchMethodException(classOf(owner).getName() + "." + name));
        method.setAccessible(true);
        return method.invoke(owner, arguments);
    }

    /** Returns the public methods that can be chained. */
    static List<Method> setters(Class<?> builder) {
        return Stream.of(builder.getMethods())
            .filter(method -> method.getReturnType() == builder && !Modifier.isStatic(method.getModifiers())).toList();
    }

    private static Class<?> classOf(Object owner) {
        return owner instanceof Class<?> type ? type : owner.getClass();
    }
}
