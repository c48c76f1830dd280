/** Records a simulator run or a golden play for a {@link io.balsa.raft.testkit.page.RunPage}. */
package io.balsa.raft.testkit.internal.page;
