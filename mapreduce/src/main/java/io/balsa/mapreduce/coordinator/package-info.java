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
 * all processes see. From level 3 on so is the list of a job's inputs, and a job's state is linear in its maps plus its
 * reduces. Below that level, and in the lab, it holds a run for each map and reduce.
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>A worker that dies together with the leader is noticed up to one lease later: the price of unreplicated leases. A
 * pause of the leader extends all leases.
 * <li>The leader refuses jobs that would fill its heap ({@code Admission}), and proposes to forget ended ones. The
 * state machine cannot decide either, since heaps differ.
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
 * <li>The election timeout is one second, so tasks that keep every processor busy cause no elections.
 * <li>Workers use {@code RequestLink}, since their addresses are unknown and their messages exceed a Raft frame.
 * </ul>
 *
 * <h2>Folders of a job</h2>
 * The service does not own the folders that a submitter of another account makes.
 * <table class="striped">
 * <tr><th>folder <th>made by <th>rights
 * <tr><td>{@code job-ID} in {@code --work} (by default {@code .mr} in {@code --out}): intermediate files <td>the
 * workers <td>0700
 * <tr><td>{@code job-ID-submitted} beside it: the list of inputs, and copies of jars, side files and pipes <td>the
 * submitter <td>The mode and group of the nearest folder that existed, without a sticky bit; its owner too if root
 * submits. Whoever may read that folder may read the files, and whoever may write there may replace them
 * <tr><td>missing folders above those <td>the submitter <td>the same, with the sticky bit
 * </table>
 *
 * <p>Both are removed with the job. Under a sticky bit, as in {@code /tmp}, another account's {@code job-ID-submitted}
 * stays, empty. A submitter that cannot write in {@code --work} sends its job as below level 3, with a warning and
 * without copies of jars; a job that needs level 3 or reads a pipe is refused.
 *
 * <h2>Submissions</h2>
 * {@code --lab} adds 38 bytes of heap and a file for each pair of a map and a reduce.
 *
 * <p>A new service reaches the newest level once all founders have met. Until then a submission waits: for
 * {@code --timeout} if it needs level 3, else for at most 5 s.
 *
 * <h2>Failures</h2>
 * The service reacts as follows:
 * <table class="striped">
 * <tr><th>event <th>reaction
 * <tr><td>a worker dies or is cut off <td>its tasks go to others after {@code --lease} (10 s); the files of late
 * attempts are removed
 * <tr><td>the leading coordinator dies <td>another leads within about two election timeouts; running tasks continue
 * <tr><td>the leading coordinator gets SIGTERM <td>it hands over first
 * <tr><td>a coordinator's disk is lost or damaged <td>the others serve; rebuild or replace it before another one stops
 * <tr><td>a coordinator joins or moves <td>running workers and clients learn its address from the leader
 * <tr><td>a majority of coordinators dies <td>workers wait for {@code --patience} (10 min); after a restart the job
 * resumes
 * <tr><td>a task fails, or its disk is full <td>it is retried, on another worker if possible
 * <tr><td>a task ignores its interruption for 2 s <td>its thread is abandoned; {@code mr worker} finishes its other
 * tasks and restarts under the same pid
 * <tr><td>an intermediate file is missing or fails its checksum <td>its map runs again
 * <tr><td>{@code job-ID-submitted} in {@code --work} is lost <td>the job fails, since its list of inputs is there
 * </table>
 *
 * <h2>A service of an older version</h2>
 * Until its upgrade, a service has these limits:
 * <table class="striped">
 * <tr><th>while <th>the service
 * <tr><td>it is below level 3 <td>takes no commands, side files or map-only jobs, and ends a word at a combining mark.
 * Each job has a map for each file and the heap cost of {@code --lab}, and its list of splits must fit 2 MiB. Of the
 * changes to its input a job notices only deletion and truncation; {@code mr submit} warns of that
 * <tr><td>coordinators of f1143fa or 98f7ee6 run <td>gives jobs no copies of jars, and leaves a pipe's copy in
 * {@code job-ID-submitted}. These coordinators do not answer {@code mr member}, and {@code mr status} shows them as
 * unreachable
 * <tr><td>it is at level 1, as f1143fa founded it <td>changes no members; new addresses need new {@code --members} and
 * {@code --cluster-id} on all
 * </table>
 */
package io.balsa.mapreduce.coordinator;
