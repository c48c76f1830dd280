/**
 * Feeds parsers with changed copies of valid inputs, the same in every run: see {@link Fuzzer}.
 *
 * <p>This package is internal: any release may change it.
 *
 * <p>This fuzzer is plain Java, so every build runs every target. It needs a valid sample of each message, and it sees
 * neither memory outside the heap nor work that allocates nothing. Corpus lines named {@code refused-...} are starting
 * points that each reach another refusal.
 *
 * <p>Jazzer searches the same targets deeper, guided by coverage. It needs a native agent and takes one target in a
 * process, so {@code JazzerRun} starts a JVM for each. The inputs that it keeps are judged again without the agent.
 */
package io.balsa.raft.testkit.fuzz;
