/** Turns a simulator run or a golden play into one self-contained HTML page. */
package io.balsa.raft.testkit.page;
