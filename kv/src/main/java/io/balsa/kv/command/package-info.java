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
 * A request may take memory beside the state: for its reply, for set algebra, and for the parts of a value that it
 * copies while readers still see the old one. Its allowance is a tenth of {@code maxmemory} plus a third of what the
 * state leaves unused, and at least 3 MiB. With the default heap that is 16 MiB in a full store and 69 MiB in an empty
 * one. A request that needs more is undone. The replies that sessions keep for retries share half of one allowance. The
 * leader's speculative state has one allowance; beyond it, scripts wait for the commit.
 *
 * <p>{@code FLUSHALL}, {@code LTRIM}, {@code XTRIM} and a {@code DEL} of a few keys copy next to nothing, so a full
 * store can always be emptied. Each key past the 16th of a request counts 40 to some hundred bytes. Sessions lose long
 * replies before short ones. When the old values that a snapshot keeps leave the clients too little heap, the node
 * abandons that snapshot and writes one later.
 *
 * <p>Below level 4, each search is charged the whole size of its values, and each pattern has a bound of its own. The
 * leader tries a command on large values before it logs it, and answers {@code -OOM} if it needs too much.
 */
package io.balsa.kv.command;
