package io.balsa.raft.internal.call;

/**
 * Marks a completion of the engine, which only stores the answer and wakes a thread. A completion of the program may
 * block, so the loop releases its gathered wake-ups before it calls one of those.
 */
interface OwnCompletion extends RepeatableCompletion {}
