package io.balsa.raft.core;

/** Names what makes a leader give up its leadership by itself. */
public enum Stall {
    NONE, FULL_DISK, HUNG_DISK, SLOW_DISK, STATE_MACHINE
}
