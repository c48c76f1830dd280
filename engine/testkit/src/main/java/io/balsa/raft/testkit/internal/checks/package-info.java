/** Checks what must hold in every run: Figure 3 of the Raft paper and the API's promises, one class each. */
package io.balsa.raft.testkit.internal.checks;
