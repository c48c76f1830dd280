/**
 * Runs Aeron's media driver and its client on the caller's thread, in {@code EmbeddedAeron}. The driver gets Balsa's
 * own sockets, which pass each datagram through the seal and the flows.
 */
package io.balsa.aeron.internal.driver;
