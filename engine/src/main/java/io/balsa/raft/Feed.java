package io.balsa.raft;

import java.util.List;
import java.util.function.Function;

import io.balsa.raft.internal.time.ElapsedTime;
import io.balsa.raft.spi.Timed;
import org.jspecify.annotations.NullMarked;

/**
 * Answers a consumer that asks what was applied after its {@link Position}: see {@link RaftNode#feed}. Successive
 * batches hold exactly the commands and times that the state machine was given, in order. If a member cannot guarantee
 * that, the answer is {@link Gone}.
 *
 * @param <C> the commands
 */
@NullMarked
public sealed interface Feed<C> {
    /** Returns the same answer with each command converted. */
    default <D> Feed<D> map(Function<? super C, ? extends D> decoder) {
        return switch (this) {
            case Gone<C> gone -> new Gone<>(gone.reason());
            case Batch<C> batch -> new Batch<>(batch.entries().stream().<Entry<D>>map(entry -> switch (entry) {
                case Command<C> command ->
                    new Command<>(command.index(), command.term(), decoder.apply(command.command()));
                case Time<C> time ->
                    new Time<>(time.index(), time.term(), time.millis(), time.elapsedMs(), time.latestMs());
            }).toList(), batch.next());
        };
    }

    /**
     * The entries that follow the position, perhaps none.
     *
     * @param next the position for the next call; the consumer stores it atomically with the effects of {@code entries}
     */
    record Batch<C>(List<Entry<C>> entries, Position next) implements Feed<C> {
        /** Copies the list of entries. */
        public Batch {
            entries = List.copyOf(entries);
        }
    }

    /**
     * This member cannot go on from the position. Another one may; otherwise the consumer loads the state, by
     * {@link RaftNode#look(java.util.function.Supplier, Reading, java.time.Duration) look} or from a backup, and goes
     * on {@linkplain Position#after after} that state's index.
     *
     * @param reason the cause and the cure, in one line
     */
    record Gone<C>(String reason) implements Feed<C> {
    }

    /**
     * Says how far a consumer has come. It is valid at all members, and over their restarts. Store its three numbers as
     * a batch gave them.
     *
     * @param clusterId names the history: the {@linkplain io.balsa.raft.spi.Membership#founding() id of the founding},
     *     or 0 for any. Until the group has that id, it is {@link RaftStatus#clusterId()}, which stays valid and
     *     matches every founding under that cluster id
     * @param index the last entry of the log that the consumer has processed
     * @param term that entry's term, or 0 for any
     */
    record Position(long clusterId, long index, long term) {
        /** The position before the first entry of any group. */
        public static final Position START = after(0);

        /** Checks that neither index nor term is negative. */
        public Position {
            if (index < 0 || term < 0) {
                throw new IllegalArgumentException("position: index and term are at least 0, not " + index + " and "
                    + term + "; begin at Position.START, or keep the next() of a batch");
            }
        }

        /**
         * Returns the position after an index, such as that of a {@link LookOutcome.Seen} or of a backup. Its cluster
         * id and term are 0, so it matches any history.
         */
        public static Position after(long index) {
            return new Position(0, index, 0);
        }
    }

    /**
     * Represents one command or time entry that the state machine was given. Changes of the group's feature level are
     * not in the feed.
     */
    sealed interface Entry<C> {
        /**
         * Returns the entry's index in the log. Indexes rise, and leave out the entries that the state machine did not
         * see.
         */
        long index();

        /**
         * Returns the entry's term. The position just after this entry is made of the batch's
         * {@code next().clusterId()}, the index and the term.
         */
        long term();
    }

    /** A command that was applied. */
    record Command<C>(long index, long term, C command) implements Entry<C> {
    }

    /**
     * A time that a {@link Timed} state machine was told. Where the group {@linkplain Timed#countsLifetimes counts
     * lifetimes}, the time also depends on the state machine's timers, and only {@link #tell} gives it exactly.
     *
     * @param millis the time, in milliseconds since 1970, that the wall clocks of a majority had reached. The state
     *     machine was told this time, unless the group counts lifetimes; in such a group it is {@link Long#MIN_VALUE}
     *     while the clocks are unknown
     * @param elapsedMs the milliseconds since the previous time entry, by the leader's monotonic clock; -1 unless the
     *     group counts lifetimes
     * @param latestMs a time that the wall clocks of a majority had not passed, or {@link Long#MAX_VALUE}
     */
    record Time<C>(long index, long term, long millis, long elapsedMs, long latestMs) implements Entry<C> {
        /**
         * Replays this time entry on {@code machine}, with the same calls that the members made. {@code machine} must
         * be a copy of their state machine that has seen all earlier entries.
         */
        public void tell(Timed machine) {
            if (elapsedMs < 0) {
                machine.onTime(index, millis);
            } else {
                ElapsedTime.tell(machine, index, elapsedMs, millis, latestMs);
            }
        }
    }
}
