/**
 * Holds the values of keys and the replies about them. All are immutable.
 *
 * <h2>Packed values</h2>
 * Small hashes, sets and sorted sets are packed, up to the sizes in docs/kv.md. Lists pack items of up to 64 bytes, and
 * streams entries of up to 128, at any length. The layout changes no reply.
 */
package io.balsa.kv.data;
