/** Feeds parsers with changed copies of valid inputs, the same in every run: see {@link Fuzzer}. */
package io.balsa.raft.testkit.fuzz;
