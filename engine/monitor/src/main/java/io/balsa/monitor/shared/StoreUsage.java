package io.balsa.monitor.shared;

import org.jspecify.annotations.NullMarked;

/**
 * Describes a key/value store at one node, for the page.
 *
 * @param bytes   what the state takes
 * @param limit   what the state may take
 * @param full    whether writes that add data are refused
 * @param clients connections that are open at this node
 */
@NullMarked
public record StoreUsage(long keys, long bytes, long limit, boolean full, int clients) {
}
