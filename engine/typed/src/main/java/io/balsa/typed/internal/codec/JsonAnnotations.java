package io.balsa.typed.internal.codec;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JacksonAnnotation;
import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.balsa.typed.RecordCodec;

/**
 * Finds the annotations that make Jackson do more than rename, and hence may lose values in the
 * {@linkplain RecordCodec former form}. A <i>carrier</i> is an element that an annotation stands on.
 */
final class JsonAnnotations {
    private JsonAnnotations() {
    }

    /**
     * Returns such annotations of {@code type}, its members and its interfaces, each as in
     * {@code Account.pin (@JsonIgnore)}. A mere renaming is included if it makes stored names collide, or if it stands
     * on anything but a type, a component or an enum constant.
     */
    static Set<String> on(Class<?> type) {
        final Set<String> found = new LinkedHashSet<>();
        final String name = type.getSimpleName();
        final Set<AnnotatedElement> renamed = new LinkedHashSet<>();
        if (type.isRecord()) {
            final RecordParts parts = RecordParts.of(type);
            final Set<String> stored = new LinkedHashSet<>();
            for (int place = 0; place < parts.count(); place++) {
                final boolean isUnique = stored
                    .add(new StoredNames.Member(parts.component(place).getName(), parts.carriers(place)).stored());
                for (final AnnotatedElement carrier : parts.carriers(place)) {
                    add(found, parts.name(place), carrier, isUnique);
                    renamed.add(carrier);
                }
            }
        }
        add(found, name, type, true);
        for (final Field field : type.getDeclaredFields()) {
            if (!renamed.contains(field)) {
                add(found, name + "." + field.getName(), field, field.isEnumConstant() && hasOwnName(field));
            }
        }
        Stream.<Executable>concat(Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredConstructors()))
            .flatMap(code -> Stream.<AnnotatedElement>concat(Stream.of(code), Stream.of(code.getParameters()))
                .filter(carrier -> !renamed.contains(carrier)).flatMap(carrier -> describe(
                    code.getName().equals(type.getName()) ? name : name + "." + code.getName(), carrier, false)))
            .sorted().forEach(found::add);
        Stream.of(type.getInterfaces()).forEach(parent -> found.addAll(on(parent)));
        return found;
    }

    private static boolean hasOwnName(Field constant) {
        return Stream.of(constant.getDeclaringClass().getFields())
            .filter(other -> storedName(other).equals(storedName(constant))).count() == 1;
    }

    private static String storedName(Field field) {
        return new StoredNames.Member(field.getName(), List.of(field)).stored();
    }

    private static void add(Set<String> found, String place, AnnotatedElement carrier, boolean mayRename) {
        describe(place, carrier, mayRename).forEach(found::add);
    }

    private static Stream<String> describe(String place, AnnotatedElement carrier, boolean mayRename) {
        return Stream.of(carrier.getAnnotations())
            .filter(annotation -> isJacksons(annotation) && !(mayRename && onlyRenames(annotation)))
            .map(annotation -> place + " (@" + annotation.annotationType().getSimpleName() + ")");
    }

    /** Tells whether {@code annotation} is one of Jackson's, or a program's bundle of them. */
    private static boolean isJacksons(Annotation annotation) {
        return annotation.annotationType().isAnnotationPresent(JacksonAnnotation.class)
            || annotation.annotationType().isAnnotationPresent(JacksonAnnotationsInside.class);
    }

    private static boolean onlyRenames(Annotation annotation) {
        return annotation instanceof JsonTypeName || (annotation instanceof JsonProperty property
            && property.access() == JsonProperty.Access.AUTO && !property.required());
    }
}
