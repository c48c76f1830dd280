/**
 * Implements Raft's rules as a function from inputs to effects: no threads, no clock, no IO, no bytes, no garbage.
 *
 * <p>Only {@link io.balsa.raft.core.Role} is API. The other types are internal, and may change with any version.
 *
 * <p>Read it next to Figure 2 of the Raft paper. {@link io.balsa.raft.core.RaftCore} is the table of contents: its
 * {@code onX} methods decide which rules apply and in what order. Each rule is one file with its state beside it, and
 * answers with a primitive.
 *
 * <pre>
 *   State on all servers            RaftState, LogTerms        Volatile state on leaders    Peers, Rounds
 *   Changes of role, Figure 4       Roles                      Rules for leaders            Leadership
 *   RequestVote, both sides         Voting                     timers, who granted a vote   Election
 *   AppendEntries, receiving        FollowerReplication        AppendEntries, sending       LeaderReplication
 *   commitIndex, both sides         Commitment                 ReadIndex and CheckQuorum    Rounds
 *   what a majority is              Electorate                 which row a peer has         Rows
 *   who belongs to the group        Group, Configurations      changing that, thesis §4     Reconfiguration
 *   another leader at once, §3.10   HandOver                   who keeps pace               CatchUp
 *   whether this server may vote    VotingRights               a full disk, a stuck disk    OwnDisk
 *   after a loss, until it votes    Readmission                ... where too many lost it   UnsafeRecovery
 *   reads without a round, §6.4.1   Lease, VotePromise         who should lead              Priorities, Readiness
 *   a leader that holds callers up  Stalls, Resignation        ... by disk or machine       SlowDisk, SlowMachine
 *   what always holds               Invariants                 both quorums are reachable   QuorumProbe
 *   an election on a crash hint     EarlyPreVote               who takes over best          Successors
 *   a hand-over under overload      ApplyPace                  whether the group is new     FounderWait
 * </pre>
 *
 * <p>Three decisions keep it small. It sees indexes and terms, never commands: {@code LogTerms} describes millions of
 * entries by their runs of equal terms. Durability is an input, {@code onPersisted}. Time is an argument.
 *
 * <h2>Rules that look odd</h2>
 * <ul>
 * <li>A rejection is only a hint and never lowers {@code matchIndex}: it may be older than an acknowledgement. It
 * carries up to 64 runs of terms, which fit in a control frame.
 * <li>A follower answers new entries once, when they are durable, and heartbeats at once. So reads never wait for a
 * follower's disk.
 * <li>A read waits for the first entry of the leader's term, which shows how far earlier leaders committed.
 * <li>A server campaigns even if its newest, uncommitted configuration removes it: it may have the only log that can
 * win.
 * <li>Votes and pre-votes accumulate across timeouts, and timers pause while a vote is forced. Otherwise a slow network
 * or disk would prevent every election.
 * <li>A server with a full or stuck disk, or a state machine that lags, campaigns later than the others. It still
 * campaigns, because it may have the only log that can win.
 * <li>The core ignores the durability mode. Under {@code MEMORY_QUORUM} the log reports entries earlier, and a server
 * that crashed returns through {@code Readmission}.
 * </ul>
 *
 * <h2>Leases</h2>
 * <ul>
 * <li>A pause can put a cycle's time before its inputs. So a promise counts from the next cycle with a later time, and
 * a read is judged in the next cycle. The read takes a round if the time is the same.
 * <li>A follower may not know the lease's length. So the leader counts only successes that cover the newest membership
 * and an entry of its own term, and a follower renews its promise when it learns a membership.
 * <li>A hand-over overrides promises, however late its call arrives. So the lease ends before the call, the call holds
 * for one end of the log only, and the lease returns once a later entry is committed.
 * </ul>
 *
 * <h2>Changes of members</h2>
 * A change takes three steps:
 * <table class="striped">
 * <tr><th>step <th>who decides <th>ends when
 * <tr><td>learning <td>the old voters <td>each newcomer has kept pace for an election timeout
 * <tr><td>joint <td>a majority of the old and a majority of the new voters <td>that entry is committed
 * <tr><td>settled <td>the new voters <td>the removed members know it, or are silent
 * </table>
 *
 * <p>A member that lost its log may have acknowledged entries that it no longer has. The leader notes its own last
 * entry when it hears of the loss, and counts the member again once both the member and a majority without it hold that
 * entry. A member that lost its vote too first learns the term of every other member, and never votes in those terms.
 */
package io.balsa.raft.core;
