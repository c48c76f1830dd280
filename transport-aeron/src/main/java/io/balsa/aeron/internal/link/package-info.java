/**
 * Holds the parts of a {@code RequestLink}: its loop, the frames of a message, a stream for each client key, and the
 * limits of a client port.
 */
package io.balsa.aeron.internal.link;
