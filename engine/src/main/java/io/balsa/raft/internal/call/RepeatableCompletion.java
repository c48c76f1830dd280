package io.balsa.raft.internal.call;

/** Marks a completion that may be called again after it has thrown. Those of the program are called only once. */
public interface RepeatableCompletion {}
