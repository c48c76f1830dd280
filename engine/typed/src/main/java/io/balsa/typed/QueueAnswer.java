package io.balsa.typed;

import java.util.Optional;

import io.balsa.raft.Events;
import io.balsa.raft.shared.member.FoundEvents;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.internal.tree.PageTree;
import io.balsa.typed.internal.tree.QueuePages;

/** Answers a cursor from a frozen queue. Its pages hold the exact form, so a port seldom has to decode an event. */
record QueueAnswer<E>(QueueMaps<E> frozen, Events.Cursor cursor) implements FoundEvents<E> {
    @Override
    public Events<E> get() {
        return frozen.after(cursor, rank -> frozen.events().tailMap(cursor.number(), false).values().iterator());
    }

    @Override
    public Optional<Events<byte[]>> storedBy(Codec<E> codec) {
        final PageTree pages = PageTree.of(frozen.events());
        return codec instanceof RecordCodec.Exact<E> exact && exact.isOf(QueuePages.typeOfValues(pages))
            ? Optional.of(frozen.after(cursor, rank -> QueuePages.exactValues(pages, rank))) : Optional.empty();
    }
}
