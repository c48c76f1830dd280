/**
 * Copies and loads the jars of a job.
 *
 * <h2>Reasons</h2>
 * <ul>
 * <li>A class loader reads its jars for as long as it lives, and a build may overwrite them in place. So loaders read
 * copies: the submitting process its own, and workers those in the job's folder.
 * <li>Both copies have the same content, so tasks in the submitting process share the loader that described the job.
 * Static tables and native libraries are then loaded once.
 * </ul>
 */
package io.balsa.mapreduce.code;
