/**
 * Paces datagrams between hosts and repairs their loss. {@code SendFlow} and {@code ReceiveFlow} connect this to
 * Aeron's driver; {@link io.balsa.aeron} draws the parts.
 */
package io.balsa.aeron.internal.flow;
