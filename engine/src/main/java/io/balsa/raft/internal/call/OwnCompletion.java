package io.balsa.raft.internal.call;

/**
 * Marks a completion of the engine, which only stores the answer and wakes a thread. A program's completion may block
 * instead.
 */
interface OwnCompletion {}
