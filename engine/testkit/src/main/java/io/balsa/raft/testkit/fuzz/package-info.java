/**
 * Feeds parsers with changed copies of valid inputs, the same in every run: see {@link Fuzzer}.
 *
 * <p>Jazzer searches deeper, guided by coverage, but fuzzes one target in a run and needs a native agent. This fuzzer
 * is plain Java, so every build runs every target. It needs a valid sample of each message, and it sees neither memory
 * outside the heap nor work that allocates nothing. Corpus lines named {@code refused-...} are starting points that
 * each reach another refusal.
 */
package io.balsa.raft.testkit.fuzz;
