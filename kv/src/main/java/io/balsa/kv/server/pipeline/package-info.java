/**
 * Brings a connection's requests to the member that can answer them, exactly once and in order. Internal to the server.
 * <pre>
 * Pipeline      submits the slots of one connection, retries them, and gives the replies in order
 * Router        chooses the route of a round: to this member, or to the leader
 * ScriptSupply  keeps the scripts that this member passes on, and gives them to a leader that lacks them
 * SessionPool   keeps sessions for the clients that bring none
 * SessionCloser closes a session whose client has left with an unknown outcome
 * KeyWaiters    queues the clients whose commands block on a key
 * </pre>
 *
 * <p>A session executes its numbers in order, and a pipeline resends from the first refusal. A window of free numbers
 * would let a retry overtake a later write.
 *
 * <h2>Costly commands in a batch</h2>
 * Other callers wait behind a batch, so costly commands end it early. Reads that no write follows are free of these
 * limits.
 * <ul>
 * <li>A batch holds 16 commands that search or list a value, or transactions with one, if each names at most 16 KiB of
 * values. An item, field, member or score counts 40 bytes more, and a key counts at each mention.
 * <li>It holds one such command on larger values, or one random draw. That also applies after a command that may
 * enlarge any value: {@code RENAME}, {@code COPY}, {@code RESTORE}, a {@code STORE} command, a script, or {@code LMOVE}
 * from a large list.
 * <li>It holds {@code APPEND} and {@code SETRANGE} until their strings total 8 MiB, or 16 of them after such a command.
 * </ul>
 * If another client enlarges a value before a batch runs, the batch costs at most 16 times the work and reply of one
 * such command.
 */
package io.balsa.kv.server.pipeline;
