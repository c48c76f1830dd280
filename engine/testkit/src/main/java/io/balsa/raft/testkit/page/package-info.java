/** Shows a simulator run as one self-contained HTML page. */
package io.balsa.raft.testkit.page;
