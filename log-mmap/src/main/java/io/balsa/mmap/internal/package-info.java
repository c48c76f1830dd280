/**
 * Implements the storage in layers. Internal: it may change in any version. Each package uses only those above it in
 * this list, and of the API only {@code MmapConfig} and {@code SnapshotPace}.
 *
 * <pre>
 *  disk       the calls of the operating system, behind one interface that tests make fail
 *  snapshot   the snapshot files
 *  segment    the format of the log: records, segment files and their index
 *  tail       the memory that the loop thread and the log thread share
 *  directory  the small files beside the log: lock, vote, members and marks
 *  recovery   reads a directory at a start, repairs it, or empties it for a rebuild
 *  writer     the log thread and the preparer
 *  log        the loop thread's side of the log, and the wiring of all parts
 * </pre>
 *
 * <p>The invariants below hold each time, in every segment and in every run. The file that a heading names, in
 * {@code src/test/resources/mutants}, plants bugs against each of them and names the tests that catch those.
 *
 * <h2>Batches ({@code batches.mutant})</h2>
 * <ol>
 * <li>The log thread gets a batch as a whole when it ends, and is woken then. It gets an entry outside a batch at once.
 * A close ends the open batch.
 * <li>A run in the tail has one term, lies within one ring, and stays as it is once it is closed.
 * <li>A record holds consecutive entries of one term, and counts exactly those.
 * <li>The log reports a batch's last entry, once all its bytes are forced and every truncation is durable.
 * <li>Each entry is found at its record's place, and each segment's header names the entry behind the last record.
 * <li>A truncation or a compaction may name any entry of a run or a record. Entries that were cut off stay gone.
 * <li>A record that is read from the disk is verified as a whole.
 * <li>A batch that somebody waits for ends the pause between forces.
 * </ol>
 *
 * <h2>Reused files ({@code reuse.mutant})</h2>
 * <ol>
 * <li>A file is reused only if it is of this run, is whole, has one link and no mapping, and its file system writes in
 * place.
 * <li>A freed file gets its new name durably, then all its space, then a durable blank head. Only then is it ready.
 * <li>A zero word follows the last record. A clean stop makes it durable.
 * <li>Zeros go only into the segment in use, and only behind its records.
 * <li>Readers tell a record of the file's former use by its tag. They pass over it, whatever it holds.
 * <li>Freed files are kept only within the budget, while the volume has space, and until the log stops.
 * </ol>
 *
 * <h2>The force on the loop ({@code loop-forces.mutant})</h2>
 * <ol>
 * <li>One thread at a time writes. The loop borrows only from a parked log thread, which then keeps still however often
 * it wakes.
 * <li>{@code forceBatch} ends the batch, runs {@code beforeWait} before it touches the disk, forces, and gives the work
 * back.
 * <li>The loop leaves a new segment to the log thread.
 * <li>The loop wakes the log thread for all that came meanwhile: entries or a close.
 * <li>A failure on the loop ends the log, and the loop leaves a failed log alone.
 * <li>The log offers only a short batch, while most forces are quick. It lends the work only under forced
 * durability, and only that of a thread that it made itself.
 * </ol>
 *
 * <h2>The guard against older versions ({@code version-guard.mutant})</h2>
 * <ol>
 * <li>Both slots of the vote file hold the mark, version 2, durably before a start writes a record.
 * <li>The mark is written as a new slot, with the same term and vote. A start that refuses the log writes none.
 * <li>The mark outlives every vote, change of standing, start and rebuild.
 * <li>Every record of several entries has version 4. A program refuses a slot or a record of a version that it does not
 * know.
 * </ol>
 */
package io.balsa.mmap.internal;
