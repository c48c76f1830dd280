/**
 * Specifies each port as abstract test classes, which an adapter's own test extends.
 */
package io.balsa.raft.testkit.contract;
