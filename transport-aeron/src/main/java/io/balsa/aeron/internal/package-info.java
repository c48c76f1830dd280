/**
 * Implements the transport in layers. Internal: it may change in any version. This package holds what all layers
 * share. Each of the others uses only those above it in this list, and of the API only values and handlers.
 *
 * <pre>
 *  seal     encrypts and authenticates datagrams
 *  address  looks up names, and checks a member's own address
 *  buffer   sizes and places the driver's files
 *  flow     congestion control and the repair of losses
 *  driver   the embedded media driver and its sockets
 *  stream   one publication or subscription
 *  peer     the three streams to another member, for AeronTransport
 *  link     requests and answers outside Raft, for RequestLink; it does not use peer
 * </pre>
 */
package io.balsa.aeron.internal;
