package io.balsa.raft.internal.host;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.balsa.raft.spi.Transport;

/**
 * Runs the turns of a host. A turn sends, receives, and then {@linkplain Visits visits} the members that are due. After
 * a millisecond of visits a turn begins no further one, but it cuts none short. The member that has been due longest
 * comes first, so all get their share. The host's periodic work runs once in each <i>tick</i>, a quarter of a second.
 */
public final class HostLoop<M extends HostedMember> {
    /** {@link #turn} returns this when another thread has taken the loop over. The caller must then leave the loop. */
    public static final int LOOP_IS_GONE = -1;

    private static final long TURN_NS = 1_000_000;
    private static final long TICK_NS = 250_000_000;
    /**
     * A visit that did work needs another, which mostly finds none. That one is cheap if it follows at once, while the
     * member's state is still in the CPU's cache.
     */
    private static final int MAX_VISITS_IN_ROW = 2;

    private final LongSupplier clock;
    private final Runnable wakeLoop;
    private final PeerHosts hosts;
    private final Switchboard switchboard;
    private final LeaderSpread spread;
    private final CommandWindow window;
    private final NoOpBudget noOps;
    private final VisitQueue queue = new VisitQueue();
    private final Map<Visits, M> membersByVisits = new ConcurrentHashMap<>();
    private volatile List<M> members = List.of();
    private long nextTickNs;

    /**
     * Makes the loop of a host without members.
     *
     * @param peers        the other hosts that the transport knows
     * @param addressCheck returns an address as the transport spells it, or throws what its {@code locate} would
     * @param clock        the monotonic clock in nanoseconds, which must never be negative
     * @param wakeLoop     makes the loop run another turn; any thread may call it
     */
    public HostLoop(int selfId, Collection<Integer> peers, Transport transport, UnaryOperator<String> addressCheck,
                    LongSupplier clock, Runnable wakeLoop) {
        this(selfId, peers, transport, addressCheck, clock, wakeLoop, HostMemory.ofHeap());
    }

    /** Makes the loop of a host without members, with the budgets of {@code memory} in place of the defaults. */
    public HostLoop(int selfId, Collection<Integer> peers, Transport transport, UnaryOperator<String> addressCheck,
                    LongSupplier clock, Runnable wakeLoop, HostMemory memory) {
        this.clock = clock;
        this.wakeLoop = wakeLoop;
        hosts = new PeerHosts(transport, peers, addressCheck, wakeLoop);
        final LeaderCounts counts = new LeaderCounts(selfId, hosts);
        switchboard = new Switchboard(selfId, transport, hosts, counts, memory);
        spread = new LeaderSpread(counts);
        window = new CommandWindow(clock);
        noOps = new NoOpBudget(clock);
    }

    // ---- any thread ------------------------------------------------------------------------------------------------

    /** Returns the schedule for a new member, which is visited once it is passed to {@link #add}. */
    public Visits newVisits() {
        return new Visits(queue::post, wakeLoop);
    }

    /**
     * Returns the transport for a new member.
     *
     * @throws io.balsa.raft.spi.RaftException when another group here has this cluster id
     */
    public GroupTransport newTransport(String group, long clusterId, Visits visits) {
        return switchboard.open(group, clusterId, visits::wake);
    }

    /** Adds {@code member} and wakes the loop. The member's first visit is due at once. */
    public synchronized void add(M member) {
        members = Stream.concat(members.stream(), Stream.of(member)).toList();
        membersByVisits.put(member.visits(), member);
        queue.post(member.visits());
        wakeLoop.run();
    }

    /**
     * Ends the visits of {@code member}, and removes it from {@code groupIds()}. It neither closes the member nor waits
     * for a visit under way.
     */
    public synchronized void remove(M member) {
        membersByVisits.remove(member.visits());
        groupIds().remove(member);
        members = members.stream().filter(other -> !other.equals(member)).toList();
    }

    public GroupIds groupIds() {
        return switchboard.notices.ids;
    }

    public NoOpBudget noOpBudget() {
        return noOps;
    }

    public CommandWindow commandWindow() {
        return window;
    }

    /** Returns an immutable snapshot of the members. */
    public List<M> members() {
        return members;
    }

    public PeerHosts hosts() {
        return hosts;
    }

    private boolean hasMemberOn(int host) {
        return members.stream().anyMatch(member -> member.membership().find(host).isPresent());
    }

    /** Stops balancing leaders for good, and asks the other hosts to hand this one no more leaderships. */
    public void refuseLeaderships() {
        spread.close();
    }

    // ---- the loop --------------------------------------------------------------------------------------------------

    /**
     * Runs one turn.
     *
     * @param visitor runs a visit that has begun, or passes it to another thread; returns whether the calling thread is
     *     still the loop
     * @return how much was done, or {@link #LOOP_IS_GONE}. Another turn must follow unless it is 0
     */
    public int turn(Predicate<M> visitor) {
        long nowNs = clock.getAsLong();
        if (nowNs >= nextTickNs) {
            // The default heartbeats of a host's first members are due at the same multiples, and share the wake-up.
            nextTickNs = nowNs + TICK_NS - nowNs % TICK_NS;
            hosts.suspendRetired(this::hasMemberOn);
            hosts.poll();
            spread.tick(members);
            switchboard.notices.tick();
        }
        window.poll(nowNs);
        int work = switchboard.doWork(nowNs);
        nowNs = clock.getAsLong();
        final long endNs = nowNs + TURN_NS;
        queue.collect(nowNs);
        while (queue.firstDueNs() <= nowNs && nowNs < endNs) {
            window.onVisit(nowNs - queue.firstDueNs());
            final Visits first = queue.removeFirst();
            int inRow = 0;
            do {
                final M member = membersByVisits.get(first); // null unless it is added
                if (member == null || !member.visits().begin(nowNs)) {
                    break;
                }
                if (!visitor.test(member)) {
                    return LOOP_IS_GONE;
                }
                work++;
                nowNs = clock.getAsLong();
            } while (++inRow < MAX_VISITS_IN_ROW && nowNs < endNs && first.dueNs() <= nowNs);
        }
        return work;
    }

    /** Returns how long the loop may sleep after a turn that did nothing. */
    public long restNs() {
        final long nowNs = clock.getAsLong();
        queue.collect(nowNs);
        final long ownDueNs =
            switchboard.isBackPressured() ? nowNs + TURN_NS : Math.min(nextTickNs, window.dueNs());
        return Math.max(0, Math.min(ownDueNs, queue.firstDueNs()) - nowNs);
    }
}
