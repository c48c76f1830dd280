package io.balsa.kv.server.access;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLEngine;

import io.balsa.aeron.ClusterKey;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.KeyTls;
import io.balsa.kv.server.Protection;
import io.balsa.raft.spi.Levels;

/**
 * Offers TLS to holders of the cluster key on a port that has no certificate of its own, and decides when they must use
 * it. The port's other clients stay in the clear. For any thread.
 */
public final class KeyedPort {
    /** Empty if the port has TLS for all clients. */
    private final Optional<ClusterKey> key;
    private final BooleanSupplier hasKeyedLinks;
    private final KeyTls tls = new KeyTls();

    /** Takes in {@code hasKeyedLinks} whether {@link Levels#KEYED_LINKS} is known to be committed. */
    public KeyedPort(Protection protection, BooleanSupplier hasKeyedLinks) {
        this.key = protection.key().filter(any -> protection.tls().isEmpty());
        this.hasKeyedLinks = hasKeyedLinks;
    }

    /** Tells whether a client may begin with a TLS handshake, although the port speaks plain RESP. */
    public boolean offersTls() {
        return key.isPresent();
    }

    /** Draws the certificate in the background, since that is too slow for the deadline of a first connection. */
    public void prepare() {
        if (offersTls()) {
            Thread.ofPlatform().daemon().name("resp-certificate").start(tls::serverEngine);
        }
    }

    /** Returns an engine with this node's drawn certificate. It may block until that is drawn. */
    public SSLEngine serverEngine() {
        return tls.serverEngine();
    }

    /**
     * Answers the question for the level, by which a client of 2.0.0 chooses TLS. A node that does not seal yet says
     * OK, since such a client remembers the level, and would fail at the nodes that still lack the key.
     */
    public KvReply levelReply(int committedLevel) {
        if (key.filter(ClusterKey::sendsSealed).isEmpty()) {
            return KvReply.Ok.OK;
        }
        return new KvReply.Int(
            hasKeyedLinks.getAsBoolean() ? Math.max(committedLevel, Levels.KEYED_LINKS) : committedLevel);
    }

    /**
     * Tells whether a proof of the key counts only under TLS. That holds for the node's own host too, where another
     * account could pass a plain proof on from the port of a stopped node. Does not block.
     */
    public boolean requiresTls() {
        return key.isPresent() && hasKeyedLinks.getAsBoolean() && !key.get().acceptsUnsealed();
    }
}
