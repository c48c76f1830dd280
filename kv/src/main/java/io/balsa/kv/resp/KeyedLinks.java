package io.balsa.kv.resp;

import java.util.function.IntSupplier;

import io.balsa.aeron.ClusterKey;
import io.balsa.raft.spi.Levels;

/**
 * Knows whether the group has reached {@link Levels#KEYED_LINKS}, and so decides whether a holder of the cluster key
 * uses {@link KeyTls}. It remembers only a committed level that a node has told after its proof of the key: an
 * uncommitted one may be truncated, and an answer in the clear may be forged. For any thread.
 */
public final class KeyedLinks {
    /** Says how a holder of the key that has no TLS settings begins a connection. */
    enum Way {
        /** Logs in without TLS. */
        CLEAR,
        /** Asks the node for its level first. */
        ASK,
        /** Uses TLS, and believes no node that claims to lack it. */
        TLS
    }

    private final IntSupplier committedLevel;
    private final IntSupplier newestLevel;
    private final boolean insistsOnTls;
    private volatile boolean wasTold;

    private KeyedLinks(IntSupplier committedLevel, IntSupplier newestLevel, boolean insistsOnTls) {
        this.committedLevel = committedLevel;
        this.newestLevel = newestLevel;
        this.insistsOnTls = insistsOnTls;
    }

    /** Returns the knowledge of a new client. With {@code insistsOnTls} it never connects in the clear. */
    public static KeyedLinks ofClient(boolean insistsOnTls) {
        return new KeyedLinks(() -> Levels.FIRST, () -> Levels.FIRST, insistsOnTls);
    }

    /** Returns the knowledge of a node. Only {@code newestLevel}, the last one in its log, may block. */
    public static KeyedLinks ofNode(IntSupplier committedLevel, IntSupplier newestLevel) {
        return new KeyedLinks(committedLevel, newestLevel, false);
    }

    /** Tells whether the level is known to be committed. Does not block. */
    public boolean areCommitted() {
        return wasTold || committedLevel.getAsInt() >= Levels.KEYED_LINKS;
    }

    /** Notes the level that a node of this group has told. */
    void onProvedLevel(long level) {
        if (level >= Levels.KEYED_LINKS) {
            wasTold = true;
        }
    }

    /** Chooses the way for {@code key}. While its first entry is {@code none}, some nodes may have no key yet. */
    Way wayFor(ClusterKey key) {
        if (insistsOnTls) {
            return Way.TLS;
        }
        if (!key.sendsSealed()) {
            return Way.CLEAR;
        }
        return areCommitted() || newestLevel.getAsInt() >= Levels.KEYED_LINKS ? Way.TLS : Way.ASK;
    }

    /**
     * Tells whether a node that has told {@code level} gets TLS. Only a group that waits for its upgrade stays in the
     * clear, so a new group is protected while it is still at the first level.
     */
    static boolean takesTls(long level) {
        return level != Levels.FLOOR;
    }
}
