/**
 * Seals datagrams with the cluster key or with client keys. Internal: programs use {@link io.balsa.aeron.ClusterKey}
 * and {@link io.balsa.aeron.ClientKey}.
 *
 * <p>The package knows neither Aeron nor sockets, so it can be audited and tested alone. The transport asks
 * {@link io.balsa.aeron.internal.seal.Gates} for the {@link io.balsa.aeron.internal.seal.Gate} of each socket. Read
 * {@code Envelope} for the format, {@code Handshake}, {@code Initiator} and {@code Responder} for the agreement on
 * keys, and {@code Session} for encryption and the refusal of replays.
 *
 * <p>Aeron routes a datagram by its ids and ignores its sender. So a client key is confined to one stream id, which
 * {@code StreamIds} reads from each opened datagram, and {@code KeyedInitiators} seals each stream under its key.
 *
 * <p>The handshake is Balsa's own because the JDK's DTLS takes no pre-shared key.
 */
package io.balsa.aeron.internal.seal;
