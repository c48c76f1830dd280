package io.balsa.raft.shared;

/** Marks one of Balsa's own wrappers around a program's state machine. */
public interface WrapsMachine {
    /** Returns the machine within, which may be a further wrapper. */
    Object wrapped();

    /** Returns the program's own object within {@code machine}. */
    static Object innermost(Object machine) {
        return machine instanceof WrapsMachine wrapper ? innermost(wrapper.wrapped()) : machine;
    }
}
