package io.balsa.typed;

import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.balsa.raft.shared.StoredValues;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.internal.codec.ArrayShape;
import io.balsa.typed.internal.codec.CollectionShape;
import io.balsa.typed.internal.codec.Differences;
import io.balsa.typed.internal.codec.MapShape;
import io.balsa.typed.internal.codec.OptionalShape;
import io.balsa.typed.internal.codec.PersistentShape;
import io.balsa.typed.internal.codec.Scalar;
import io.balsa.typed.internal.codec.Shape;
import io.balsa.typed.internal.codec.StoredNames;
import io.balsa.typed.internal.tree.FrozenShape;
import org.jspecify.annotations.Nullable;

/**
 * Reads the values of a typed machine for the test kit and the sessions. Recorded histories hold the paths of
 * {@link #names}, so their spelling must stay.
 *
 * @param hasOwnViews whether the machine writes its snapshots itself, as a {@link TypedOnDisk} does
 */
record TypedValues(RecordCodec<?> commandCodec, RecordCodec<?> replyCodec, RecordCodec<?> stateCodec,
                   boolean hasOwnViews)
    implements StoredValues {
    /** How many characters of two values are shown on each side of their first difference. */
    private static final int CONTEXT = 40;

    @Override
    public byte[] encodeCommand(Object command) {
        return ofAny(commandCodec).encode(command);
    }

    @Override
    public Optional<byte[]> inOtherForm(byte[] command, byte firstByte) {
        final boolean isExact = RecordCodec.isExact(command);
        return isExact == RecordCodec.isExact(new byte[] {firstByte}) ? Optional.empty()
            : convert(commandCodec, command, isExact);
    }

    private static <C> Optional<byte[]> convert(RecordCodec<C> codec, byte[] command, boolean isExact) {
        try {
            final C value = codec.decodeStrictly(command);
            return Optional.of(isExact ? codec.encode(value) : codec.exact().encode(value));
        } catch (RuntimeException refused) { // so no caller has sent this command in that form
            return Optional.empty();
        }
    }

    @Override
    public Codec<Object> replies() {
        return ofAny(replyCodec);
    }

    @SuppressWarnings("unchecked") // writing refuses a value of another type
    private static Codec<Object> ofAny(RecordCodec<?> codec) {
        return (Codec<Object>) codec.exact();
    }

    @Override
    public Optional<String> compareReplies(byte[] expected, byte[] actual) {
        return compare(replyCodec, expected, actual);
    }

    @Override
    public Optional<String> compareStates(byte[] expected, byte[] actual) {
        if (hasOwnViews) {
            final int at = Arrays.mismatch(expected, actual);
            return at < 0 ? Optional.empty() : Optional.of("the bytes of its view differ at offset " + at);
        }
        return compare(stateCodec, expected, actual);
    }

    private static Optional<String> compare(RecordCodec<?> codec, byte[] expected, byte[] actual) {
        final Object then;
        final Object now;
        try {
            then = codec.decode(expected);
            now = codec.decode(actual);
        } catch (IllegalArgumentException unreadable) {
            return Optional.of(String.valueOf(unreadable.getMessage()).replace(StoredNames.OF_OTHER_RELEASE, ""));
        }
        return Optional.ofNullable(Differences.first(then, now, ""))
            .map(place -> (place.isEmpty() ? "" : place + " differs, so ") + "it is " + excerpt(now, then)
                + " in place of " + excerpt(then, now));
    }

    /** Returns the text of {@code value} around its first difference from that of {@code other}. */
    private static String excerpt(@Nullable Object value, @Nullable Object other) {
        final String text = String.valueOf(value);
        final int at = Math.max(0, Arrays.mismatch(text.toCharArray(), String.valueOf(other).toCharArray()));
        final int from = Math.max(0, at - CONTEXT);
        final int to = Math.min(text.length(), at + CONTEXT);
        return (from > 0 ? "..." : "") + text.substring(from, to) + (to < text.length() ? "..." : "");
    }

    @Override
    public Map<String, Integer> names() {
        final Map<String, Integer> names = new TreeMap<>();
        Map.of("command", commandCodec, "reply", replyCodec, "state", stateCodec).forEach((path, codec) -> {
            names.put(path, 0);
            addNames(codec.shape(), path, 0, Collections.newSetFromMap(new IdentityHashMap<>()), names);
        });
        return names;
    }

    /**
     * Adds the names within {@code shape}, whose values need version {@code since} at least.
     *
     * @param around the shapes that the path has passed, at which a recursive type ends
     */
    private static void addNames(Shape shape, String path, int since, Set<Shape> around, Map<String, Integer> names) {
        if (!around.add(shape)) {
            return;
        }
        switch (shape) {
            case Scalar<?> scalar -> names.put(path + ":" + scalar.typeName(), since);
            case ArrayShape array -> addNames(array.element(), path, since, around, names);
            case CollectionShape collection -> addNames(collection.element(), path, since, around, names);
            case OptionalShape optional -> addNames(optional.content(), path, since, around, names);
            case PersistentShape persistent -> addNames(persistent.plain(), path, since, around, names);
            case FrozenShape frozen -> addNames(frozen.plain(), path, since, around, names);
            case MapShape map -> {
                addNames(map.keys(), path + "(key)", since, around, names);
                addNames(map.values(), path, since, around, names);
            }
            default -> {
                for (final Shape.Part part : shape.parts()) {
                    final int first = Math.max(since, part.firstVersion());
                    names.put(path + "." + part.name(), first);
                    part.shape().ifPresent(inner -> addNames(inner, path + "." + part.name(), first, around, names));
                }
            }
        }
        around.remove(shape);
    }
}
