package io.balsa.typed;

import java.util.random.RandomGenerator;

import org.jspecify.annotations.Nullable;

/**
 * Stores a persistent collection as its plain counterpart, so a program may change from one to the other. It cannot be
 * modified, so a constructor gets it without a copy or a view.
 */
record PersistentShape(Persistent kind, Shape plain) implements Shape {
    @Override
    public void writePresent(Object value, CborOutput out) {
        plain.writePresent(value, out);
    }

    @Override
    public Object readPresent(CborInput in) {
        return kind.from(plain instanceof MapShape map ? map.readEntries(in, true)
            : ((CollectionShape) plain).readElements(in, true));
    }

    @Override
    public void findMarks(Object value, Mark.Search search) {
        plain.findMarks(value, search);
    }

    @Override
    public @Nullable Object sample(RandomGenerator random, int room) {
        final Object sample = plain.sample(random, room);
        return sample == null ? null : kind.from(sample);
    }
}
