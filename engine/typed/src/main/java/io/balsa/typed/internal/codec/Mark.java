package io.balsa.typed.internal.codec;

import java.lang.reflect.AnnotatedElement;
import java.util.Comparator;
import java.util.stream.Stream;

import io.balsa.typed.Since;
import org.jspecify.annotations.Nullable;

/**
 * Holds one {@link Since}.
 *
 * @param place names what is marked, as in {@code State.refunds}
 */
public record Mark(int version, String place) {
    public static final Mark NONE = new Mark(0, "");

    /** Finds the latest mark that a value uses. */
    public static final class Search {
        private Mark found = NONE;
        private int depth;

        /** Returns the latest mark in {@code value}. It throws {@code IllegalArgumentException} for a cycle. */
        public static Mark in(@Nullable Object value, Shape shape) {
            final Search search = new Search();
            search.visit(value, shape);
            return search.found;
        }

        void add(Mark mark) {
            found = found.orLater(mark);
        }

        void visit(@Nullable Object value, Shape shape) {
            if (value != null) {
                shape.findMarks(value, this);
            }
        }

        /** Begins a record. Each cycle passes through one. */
        void enter() {
            if (++depth > Cbor.MAX_DEPTH) {
                throw Cbor.tooDeep();
            }
        }

        void leave() {
            depth--;
        }
    }

    /** Returns the mark on {@code element}, or throws {@code IllegalArgumentException} if it is negative. */
    static Mark on(AnnotatedElement element, String place) {
        final Since since = element.getAnnotation(Since.class);
        if (since != null && since.value() < 0) {
            throw new IllegalArgumentException(place + " has @Since(" + since.value() + "); versions begin at 0");
        }
        return since == null ? NONE : new Mark(since.value(), place);
    }

    static Mark on(Class<?> type) {
        return on(type, type.getSimpleName());
    }

    /** Returns the mark of {@code child} as a value of the sealed {@code parent}, with those of the types between. */
    static Mark ofCase(Class<?> parent, Class<?> child) {
        return on(child).orLater(Stream.of(child.getInterfaces()).filter(parent::isAssignableFrom)
            .map(between -> ofCase(parent, between)).min(Comparator.comparingInt(Mark::version)).orElse(NONE));
    }

    public static Mark latestOf(Stream<Mark> marks) {
        return marks.reduce(NONE, Mark::orLater);
    }

    Mark orLater(Mark other) {
        return other.version > version ? other : this;
    }

    @Override
    public String toString() {
        return place + ", which is @Since(" + version + ")";
    }
}
