package io.balsa.raft.testkit.internal;

import io.balsa.raft.spi.Transport;

/**
 * Puts a simulated group on hosts that it shares with other groups. The hosts own the time and the network, and run
 * the members' cycles. They are made of the engine's internals, so the engine's tests implement this.
 */
interface SimHosting {
    Plan plan();

    Schedule schedule();

    /** Returns the network between the hosts. A member has the id of its host. */
    SimNetwork network();

    /** Whether this member's host is up, and its program wants the group to run. */
    boolean mayStart(int node);

    /** Returns the group's cluster id, given the one that its world has drawn. */
    long clusterId(long drawn);

    /** Returns whether the program that manages the hosts allows this member to lose its disk now. */
    boolean mayLoseDisk(int node);

    /** Returns whether the members of a host want more memory than it has. */
    boolean hasTightBudget();

    /** Adds a starting process to its host. The transport shows {@code wire} each frame that it accepts. */
    Transport connect(int node, long clusterId, KillSwitch killSwitch, SimNetwork.Observer wire);

    /** Removes this member's process from its host, if it has one. */
    void disconnect(int node);

    /** Asks the host for a {@link SimProcess#visit}. */
    void wake(int node);

    /** Returns the duration of the command that this member is applying, or throws to model a failing machine. */
    long commandNs(int node);

    /** Whether {@link #commandNs} has thrown in this member's process. */
    boolean hasThrown(int node);
}
