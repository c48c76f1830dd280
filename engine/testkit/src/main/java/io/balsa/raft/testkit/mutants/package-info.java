/**
 * Plants known bugs and checks that a named test catches each. Start at
 * {@link io.balsa.raft.testkit.mutants.MutationGate}.
 *
 * <p>This package is internal: any release may change it.
 *
 * <p>A mutant is a few replaced source lines, compiled in memory. Switches in the product would ship, and changed
 * bytecode would be unreadable.
 */
package io.balsa.raft.testkit.mutants;
