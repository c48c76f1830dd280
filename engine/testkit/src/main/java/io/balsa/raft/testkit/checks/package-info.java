/** Reports a check of the test kit that has failed. */
package io.balsa.raft.testkit.checks;
