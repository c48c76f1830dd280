package io.balsa.raft.internal.call;

/** Marks a completion of the engine, which stores the answer and wakes a thread. One of the program may block. */
interface OwnCompletion {}
