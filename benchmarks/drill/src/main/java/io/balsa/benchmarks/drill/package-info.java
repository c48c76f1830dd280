/**
 * Puts two groups of real processes under load and faults, and judges what their clients saw.
 *
 * <p>{@code Drill} prepares a folder, starts {@code Run} in namespaces of its own, and cleans up after it. A run has a
 * {@code Site} and on it two {@code Group}s: the store, and a typed service whose machine is {@code Ledger}. For each
 * group, {@code Faults} injects what a {@code Schedule} draws, one fault at a time. {@code Rounds}, {@code Tenures} and
 * {@code FeedCopy} judge the load and report to the {@code Journal}, from which {@code Page} is written.
 */
package io.balsa.benchmarks.drill;
