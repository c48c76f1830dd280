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
 */
package io.balsa.kv.server.pipeline;
