/**
 * Seals datagrams with the cluster key or with client keys. Internal: programs use {@link io.balsa.aeron.ClusterKey}
 * and {@link io.balsa.aeron.ClientKey}.
 *
 * <p>The package knows neither Aeron nor sockets, so it can be audited and tested alone. The transport asks
 * {@link io.balsa.aeron.internal.seal.Gates} for the {@link io.balsa.aeron.internal.seal.Gate} of each socket. Read
 * {@code Envelope} for the format, {@code Handshake}, {@code Initiator} and {@code Responder} for the agreement on
 * keys, and {@code Session} for encryption and the refusal of replays.
 *
 * <p>The seal is AES-256-GCM over the whole datagram, so it covers Aeron's own frames and stream ids. Each pair of
 * sockets has one key for each direction. HKDF-Expand (SHA-256) derives them from the cluster key and 128 random bits
 * of each end, in a handshake of two round trips that HMAC authenticates. No clocks are compared, and nothing is
 * stored. A receiver keeps no session before the sender has answered a fresh challenge, from the address that it was
 * sent to. So a recorded first message gets one answer of the same length, and has no other effect.
 *
 * <p>The nonce is a counter of encryptions, and each value is accepted once. A key seals at most 64 GiB or 2^24
 * datagrams. A new handshake replaces it at half of that while the traffic goes on. A key that has refused 2^32 tags
 * opens nothing more, and is replaced too.
 *
 * <p>Aeron routes a datagram by its ids and ignores its sender. So a client key is confined to one stream id, which
 * {@code StreamIds} reads from each opened datagram, and {@code KeyedInitiators} seals each stream under its key.
 *
 * <p>The handshake is Balsa's own because the JDK's DTLS takes no pre-shared key.
 */
package io.balsa.aeron.internal.seal;
