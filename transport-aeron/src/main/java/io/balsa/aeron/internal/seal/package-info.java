/**
 * Seals datagrams with the cluster key. Internal: programs use {@link io.balsa.aeron.ClusterKey}.
 *
 * <p>The package knows neither Aeron nor sockets, so it can be audited and tested alone. The transport asks
 * {@link io.balsa.aeron.internal.seal.Gates} for the {@link io.balsa.aeron.internal.seal.Gate} of each socket. Read
 * {@code Envelope} for the format, {@code Handshake}, {@code Initiator} and {@code Responder} for the agreement on
 * keys, and {@code Session} for encryption and the refusal of replays.
 *
 * <p>The handshake is Balsa's own because the JDK's DTLS takes no pre-shared key.
 */
package io.balsa.aeron.internal.seal;
