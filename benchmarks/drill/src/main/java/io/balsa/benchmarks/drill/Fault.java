package io.balsa.benchmarks.drill;

import java.util.Locale;
import java.util.Set;

/** Names what the drill does to its nodes. */
enum Fault {
    KILL, KILL_ALL, PAUSE, ISOLATE, ONE_WAY, CUT_PAIR, CLOCK, FULL_DISK, WIPE, REPLACE, HAND_OVER, OVERLOAD, NO_ROUTE,
    NEW_ADDRESS, FORWARDER, SLOW_DISK, HUNG_DISK,
    /** Strikes only the service, whose state machine is the drill's own. */
    HUNG_MACHINE,
    /** Happens once, to the store, since a raised level stays. */
    UPGRADE, NARROW, LOSSY;

    /** These affect the link between all hosts. */
    static final Set<Fault> OF_THE_LINK = Set.of(NARROW, LOSSY);
    /** These can make a leader hand over by itself. */
    static final Set<Fault> STALLS = Set.of(FULL_DISK, SLOW_DISK, HUNG_DISK, HUNG_MACHINE);
    static final Set<Fault> NEED_EMULATED_DISKS = Set.of(SLOW_DISK, HUNG_DISK);
    static final Set<Fault> NEED_NAMESPACES =
        Set.of(ISOLATE, ONE_WAY, CUT_PAIR, FULL_DISK, NO_ROUTE, NEW_ADDRESS, FORWARDER, NARROW, LOSSY);

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
