/**
 * Decides which task runs where, and records what has been done.
 *
 * <pre>
 *   workers, clients --requests--> RequestLink --> Coordinator --commands--> RaftNode --> JobStateMachine
 *          ^                                        |   ^  leases, parked      (log)        |  Jobs: what
 *          +------------- answers ------------------+   |  claims: rebuilt                  |  is replicated
 *                                                       +---------- reads ------------------+
 * </pre>
 *
 * <p>The state ({@code JobStateMachine}) knows no time. A leader's clock finds that a lease
 * has run out and says so with a command; a new leader begins with whole leases. Renewals leave nothing in the log,
 * nor do claims that find no task: a task costs two entries, its claim and its report.
 *
 * <p>Payload stays out of the log. It holds the names, lengths and checksums of files; those are on a file system that
 * all processes see. So is the list of a job's inputs, and a job's state is linear in its maps plus its
 * reduces. Without such a plan, and in the lab, it holds a run for each map and reduce.
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>A worker that dies together with the leader is noticed up to one lease later: the price of unreplicated leases. A
 * pause of the leader extends all leases.
 * <li>The leader refuses jobs that would fill its heap ({@code Admission}), and proposes to forget ended ones. The
 * state machine cannot decide either, since heaps differ.
 * <li>The leader also weighs each result ({@code Reports}), and logs a failure in place of one that has no room. That
 * needs no new entry, so it guards groups of every level and jobs of every version.
 * <li>The leader keeps a failed task for another live worker ({@code Retries}), also without a new entry.
 * <li>A logged claim has its worker's level, so all replicas pass over the same jobs for it.
 * <li>Every request is idempotent, so there are no sessions. Submitters draw job ids, slots number their claims, and
 * reports name their attempt. A late copy of a claim gets no task, since no worker would run it.
 * <li>A claim without a task waits at the leader, so reduces start as soon as the last map ends.
 * <li>An attempt whose lease expired may still win; otherwise a task longer than a fixed lease would never end. A
 * second winner is refused.
 * <li>A reduce that cannot read its input has not failed: the map runs again. Losses are bounded by attempts times
 * maps.
 * <li>The coordinator renames the outputs before the job is done. Renaming is idempotent, so the next leader can finish
 * it.
 * <li>Clients ask the next coordinator after a second and still accept the first answer. A slow service would otherwise
 * look dead.
 * <li>Workers and clients on loopback never try without the account's key ({@code AccountKey}). An answer, or a
 * silence, could come from another account.
 * <li>The election timeout is one second, so tasks that keep every processor busy cause no elections.
 * <li>Workers use {@code RequestLink}, since their addresses are unknown and their messages exceed a Raft frame.
 * </ul>
 *
 * <h2>Retries</h2>
 * A worker takes other tasks until 256 that failed on it await their retry. A retry does not wait for a worker that has
 * neither held nor claimed a task for a minute. Once eight retries of a task have been lost with their workers, every
 * failure counts as an attempt, and one worker's report of a missing file reruns the map that wrote it.
 *
 * <p>A client looks for the leader in rounds over all addresses, and follows a redirect once in each round.
 */
package io.balsa.mapreduce.coordinator;
