/**
 * Defines what each command does to the keys. It knows neither the log nor a connection.
 *
 * <p>Commands count their work in steps, which bound a transaction or script:
 * <ul>
 * <li>1 for an element or key that is looked at or answered, and 1 more for each 64 bytes;
 * <li>4 for a lookup in set algebra, and for a random draw;
 * <li>5 for a member of a set that is built, and 9 for one of a sorted set;
 * <li>1 for four comparisons of a pattern, and for a word of a stream's entry in {@code DUMP};
 * <li>1 for each element in a rank, range or pop of a packed sorted set, and in a change that packs or unpacks a value.
 * </ul>
 *
 * <h2>Memory of a request</h2>
 * docs/kv.md gives a request's allowance. Each key past the 16th counts 40 to some hundred bytes. Sessions lose long
 * replies before short ones. The leader's speculative state has one allowance. When the old values that a snapshot
 * keeps leave the clients too little heap, the node abandons that snapshot and writes one later.
 */
package io.balsa.kv.command;
