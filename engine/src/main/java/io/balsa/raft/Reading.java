package io.balsa.raft;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Selects the consistency of a read: how fresh the state must be, which members can serve it, and at what cost.
 *
 * <pre>
 *                 shows all that was committed    at             costs
 *  LEADER         before the question             the leader     a round of heartbeats for all that wait
 *  LEASE          before the question             the leader     nothing while its lease is valid, else as LEADER
 *  ANYWHERE       before the question             any member     a question to the leader as well, for all that wait
 *  atMost(age)    so long ago                     any member     nothing while the last answer is young enough
 *  STALE          some time ago                   any member     nothing
 * </pre>
 *
 * <p>{@link RaftNode#age} tells how old the state of a member may be, by the monotonic clock alone. A removed member
 * refuses reads at once, as it does commands.
 */
@NullMarked
public final class Reading {
    /** Reads linearizably at the leader, by ReadIndex. Any other member refuses, with a leader hint. */
    public static final Reading LEADER = new Reading("LEADER");
    /**
     * Shows all that was committed before the read, at the leader, and needs no round trip while the leader holds a
     * {@linkplain RaftNode#setLease read lease}. This reading relies on the members' monotonic clocks: their rates must
     * agree within 10 %. After a virtual machine was suspended or migrated, it can miss commands for the rest of the
     * lease.
     */
    public static final Reading LEASE = new Reading("LEASE");
    /** Reads linearizably at any member, including learners, by asking the leader for its read index. */
    public static final Reading ANYWHERE = new Reading("ANYWHERE");
    /**
     * Shows whatever this member has applied, also where it is cut off from the others. After a start it waits for the
     * state of the last clean stop, or of the newest snapshot if that is newer.
     *
     * <p>So after a clean restart it shows all that the member knew to be committed. After a crash it can show an older
     * state until the member hears from a leader. That is the state of its newest snapshot or, with {@code FORCED}
     * durability, of its last clean stop if that is newer. While its replay is unchecked, the read may wait for a
     * leader instead.
     */
    public static final Reading STALE = new Reading("STALE");

    /** Is kept as an {@code Optional}, since each read asks for it and must not allocate. */
    private final Optional<Duration> maxAge;
    private final String name;

    private Reading(String name) {
        this(Optional.empty(), name);
    }

    private Reading(Optional<Duration> maxAge, String name) {
        this.maxAge = maxAge;
        this.name = name;
    }

    /**
     * Returns a reading at any member that shows every commit older than {@code age}. A member counts from when it
     * asked the leader, by its own clocks.
     *
     * <p>The monotonic clock stands still in a suspended computer, so a {@link RaftNode} adds what its wall clock has
     * gained. That helps only if the wall clock is corrected before the process runs again, and a {@link RaftAgent} has
     * no wall clock. Otherwise a read <b>can be older</b> by the length of the suspension, for up to {@code age} after
     * it. Where that does harm, read with {@link #ANYWHERE}.
     *
     * @throws IllegalArgumentException when {@code age} is not positive
     */
    public static Reading atMost(Duration age) {
        if (age.isNegative() || age.isZero()) {
            throw new IllegalArgumentException("age " + age + ": positive, or use ANYWHERE for all that is committed");
        }
        final long ageNs = Math.min(TimeUnit.NANOSECONDS.convert(age), Long.MAX_VALUE - 1);
        return new Reading(Optional.of(Duration.ofNanos(ageNs)), "atMost(" + age + ")");
    }

    /**
     * Returns the age that {@link #atMost} was given; empty for the constants. An age beyond 292 years is cut to that.
     */
    public Optional<Duration> maxAge() {
        return maxAge;
    }

    /**
     * Returns whether {@code other} is the same constant, or a result of {@code atMost} with the same {@code maxAge}.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
            || (other instanceof Reading reading && maxAge.isPresent() && maxAge.equals(reading.maxAge));
    }

    @Override
    public int hashCode() {
        return maxAge.isPresent() ? maxAge.hashCode() : name.hashCode();
    }

    /** Returns the constant's name, or a text such as {@code atMost(PT1S)}. */
    @Override
    public String toString() {
        return name;
    }
}
