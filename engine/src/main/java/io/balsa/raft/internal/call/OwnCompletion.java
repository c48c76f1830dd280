package io.balsa.raft.internal.call;

/**
 * Marks a completion of the engine, which only stores the answer and wakes a thread. Such a completion never blocks,
 * whereas a completion of the program may.
 */
interface OwnCompletion {}
