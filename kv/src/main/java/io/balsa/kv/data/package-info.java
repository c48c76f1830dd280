/**
 * Holds the values of keys and the replies about them. All are immutable.
 *
 * <h2>Packed values</h2>
 * A hash or set is packed while it has at most 512 elements and no string over 64 bytes, a sorted set up to 128. Lists
 * pack items of up to 64 bytes, and streams entries of up to 128, at any length. The layout changes no reply.
 */
package io.balsa.kv.data;
