/**
 * Holds the threadless cores of the client and the port, and their messages. No API: any part may change.
 *
 * <p>To add an operation, name a {@link io.balsa.client.internal.PortOperation}, give each
 * {@link io.balsa.client.internal.ServedGroup} a handler for it, and ask it through
 * {@link io.balsa.client.internal.Requester}. Groups, rights, the cluster id and failover are handled for it.
 */
@NullMarked
package io.balsa.client.internal;

import org.jspecify.annotations.NullMarked;
