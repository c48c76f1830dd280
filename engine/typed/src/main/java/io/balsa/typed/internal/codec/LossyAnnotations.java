package io.balsa.typed.internal.codec;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.util.Converter;

/** Finds, among the {@link JsonAnnotations}, those that can drop or alter a component in the former form. */
final class LossyAnnotations {
    private LossyAnnotations() {
    }

    /**
     * Returns such annotations of the record {@code type} and of its interfaces, each with the affected component, as
     * in {@code Account.pin (@JsonIgnore)}. A {@code JsonValue} method counts if there are several components.
     */
    static List<String> on(Class<?> type) {
        final List<String> found = new ArrayList<>();
        final RecordParts parts = RecordParts.of(type);
        final List<Class<?>> family = withInterfaces(type).toList();
        for (int place = 0; place < parts.count(); place++) {
            final String name = parts.component(place).getName();
            final List<String> names = List.of(name, new StoredNames.Member(name, parts.carriers(place)).stored());
            final List<AnnotatedElement> carriers = new ArrayList<>(parts.carriers(place));
            carriers.addAll(family);
            family.stream().flatMap(owner -> Stream.of(owner.getDeclaredMethods()))
                .filter(method -> method.getName().equals(name) && method.getParameterCount() == 0)
                .forEach(carriers::add);
            for (final AnnotatedElement carrier : carriers) {
                for (final Annotation annotation : annotationsOf(carrier).toList()) {
                    if (loses(annotation, carrier instanceof Class<?>, names)) {
                        found.add(parts.name(place) + " (@" + annotation.annotationType().getSimpleName() + ")");
                    }
                }
            }
        }
        if (parts.count() > 1 && family.stream().flatMap(owner -> Stream.of(owner.getDeclaredMethods()))
            .flatMap(LossyAnnotations::annotationsOf).anyMatch(JsonValue.class::isInstance)) {
            found.add(type.getSimpleName() + " (@JsonValue)");
        }
        return found;
    }

    private static Stream<Class<?>> withInterfaces(Class<?> type) {
        return Stream.concat(Stream.of(type),
            Stream.of(type.getInterfaces()).flatMap(LossyAnnotations::withInterfaces));
    }

    private static Stream<Annotation> annotationsOf(AnnotatedElement carrier) {
        return Stream.of(carrier.getAnnotations())
            .flatMap(annotation -> annotation.annotationType().isAnnotationPresent(JacksonAnnotationsInside.class)
                ? Stream.of(annotation.annotationType().getAnnotations()) : Stream.of(annotation));
    }

    /**
     * Tells whether {@code annotation} can drop or alter one component of a record.
     *
     * @param isOnType whether the annotation stands on the record or one of its interfaces, instead of the component
     * @param names the component's declared and stored name
     */
    private static boolean loses(Annotation annotation, boolean isOnType, List<String> names) {
        return switch (annotation) {
            case JsonProperty property -> property.access() == JsonProperty.Access.READ_ONLY
                || property.access() == JsonProperty.Access.WRITE_ONLY;
            case JsonIgnore ignore -> ignore.value();
            case JsonIgnoreType ignore -> ignore.value();
            case JsonIgnoreProperties ignore ->
                isOnType ? !Collections.disjoint(names, List.of(ignore.value())) : ignore.value().length > 0;
            case JsonIncludeProperties only -> !isOnType || Collections.disjoint(names, List.of(only.value()));
            case JsonInclude include -> omitsValues(include.value()) || (include.content() != JsonInclude.Include.ALWAYS
                && include.content() != JsonInclude.Include.USE_DEFAULTS);
            case JsonFormat format -> !format.pattern().isEmpty() || (!isOnType && format.shape().isNumeric())
                || !format.timezone().equals(JsonFormat.DEFAULT_TIMEZONE);
            case JsonSetter setter -> replacesNull(setter.nulls()) || replacesNull(setter.contentNulls());
            case JsonSerialize own -> own.converter() != Converter.None.class
                || own.contentConverter() != Converter.None.class
                || Stream.<Class<?>>of(own.using(), own.contentUsing(), own.keyUsing())
                    .anyMatch(writer -> writer != JsonSerializer.None.class);
            default -> annotation instanceof JsonBackReference;
        };
    }

    /** Tells whether {@code rule} can omit a value other than null or an empty optional. */
    private static boolean omitsValues(JsonInclude.Include rule) {
        return rule == JsonInclude.Include.NON_EMPTY || rule == JsonInclude.Include.NON_DEFAULT
            || rule == JsonInclude.Include.CUSTOM;
    }

    /** Tells whether {@code rule} makes Jackson skip a stored null, or read it as an empty value. */
    private static boolean replacesNull(Nulls rule) {
        return rule == Nulls.AS_EMPTY || rule == Nulls.SKIP;
    }
}
