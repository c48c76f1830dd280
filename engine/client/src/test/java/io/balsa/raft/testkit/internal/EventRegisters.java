package io.balsa.raft.testkit.internal;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;

/** Keeps {@link Registers}, and the index of about every eighth command as an event for which queries can wait. */
@SuppressWarnings("UndefinedEquals") // futures are equal by identity
public final class EventRegisters implements StateMachine<Long> {
    private final Registers registers = new Registers();
    private final List<Long> events = new ArrayList<>();
    /** Holds the cursor of each waiting query. */
    private final Map<CompletableFuture<byte[]>, Integer> waiters = new LinkedHashMap<>();

    List<Long> events() {
        return events;
    }

    boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    /** Returns the events after the first {@code cursor}, as soon as there are any. */
    @SuppressWarnings("FutureReturnValueIgnored") // the action only tidies up
    CompletableFuture<byte[]> eventsAfter(int cursor) {
        final CompletableFuture<byte[]> waiter = new CompletableFuture<>();
        waiters.put(waiter, cursor);
        waiter.whenComplete((answer, thrown) -> waiters.remove(waiter));
        offer(waiter, cursor);
        return waiter;
    }

    private void offer(CompletableFuture<byte[]> waiter, int cursor) {
        if (cursor < events.size()) {
            final ByteBuffer answer = ByteBuffer.allocate((events.size() - cursor) * Long.BYTES);
            events.subList(cursor, events.size()).forEach(answer::putLong);
            waiter.complete(answer.array());
        }
    }

    @Override
    public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
        final long reply = registers.apply(index, term, command, offset, length);
        if (reply % 8 == 0) {
            events.add(index);
            new LinkedHashMap<>(waiters).forEach(this::offer);
        }
        return reply;
    }

    @Override
    public long stateHash() {
        return Mix.in(registers.stateHash(), events.size());
    }

    @Override
    public Optional<View> freeze() {
        final List<Long> soFar = List.copyOf(events);
        return registers.freeze().map(frozen -> stream -> {
            final DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(soFar.size());
            for (final long event : soFar) {
                out.writeLong(event);
            }
            frozen.writeTo(stream);
        });
    }

    @Override
    public void restore(InputStream state) throws IOException {
        final DataInputStream in = new DataInputStream(state);
        events.clear();
        for (int left = in.readInt(); left > 0; left--) {
            events.add(in.readLong());
        }
        registers.restore(state);
    }
}
