/**
 * Assembles and runs a member. This package and those below it are no API: their types are public only for each other.
 *
 * <p>{@code Wiring} builds the parts, and {@code NodeRunner} gives them threads. Begin with {@code DutyCycle}, which is
 * one cycle of the loop. {@link io.balsa.raft.core.RaftCore} decides at every step and does no IO. {@code Inbox} hands
 * it the peers' messages, and {@code NodeEffects} carries out each decision at once.
 *
 * <p>The parts lie in layers, each of which uses only earlier ones: {@code thread}, {@code status}, {@code peer},
 * {@code call}, {@code session}, {@code snapshot}, {@code apply}. Only one thread at a time runs the loop, so its state
 * needs no locks.
 *
 * <p>Code of the program is called in few places: {@code ApplyCall} calls the state machine and functions of its state,
 * {@code Callers} calls completions, {@code NodeLog} calls log handlers, {@code Listeners} listeners. Each clears the
 * interrupt mark that the code may have left, and lets nothing that it throws end a thread.
 *
 * <p>There is no {@code module-info} to hide these packages: Aeron, Agrona and Chronicle Queue are automatic modules.
 */
package io.balsa.raft.internal;
