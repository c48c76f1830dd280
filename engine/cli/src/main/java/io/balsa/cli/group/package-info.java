/** Holds what an operator asks of a Raft group and what its nodes answer, whichever protocol carries it. No API. */
package io.balsa.cli.group;
