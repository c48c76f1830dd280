/**
 * Finds a job's input, plans which map reads what, and reads the records.
 * <pre>
 *   at submission:  InputSearch: files -> Splits: stamped pieces -> InputPlan: maps
 *   in a task:      InputFile: checked bytes -> SplitReader: records
 * </pre>
 * Both reach files through {@code InputFiles}, so another file system needs only that interface.
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>A stamp checks a file's status and both ends. A checksum of all of it would read the input twice.
 * <li>A task checks the stamp when it has opened a file and when it has read it. A file of up to 64 KiB is read at once
 * and checked as a whole.
 * <li>Hadoop's packings have no magic number, and a pipe has no suffix. So a file that is no text and may be one is
 * unpacked on trial.
 * <li>Packing looks at the lengths of files and at the job, never at workers, so every engine has the same maps.
 * <li>Each packed file gets a new mapper and its own allowance of skipped records. Mappers that keep state for their
 * file therefore write the same, packed or not.
 * </ul>
 */
package io.balsa.mapreduce.data.input;
