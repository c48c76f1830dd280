package io.balsa.kv.resp;

import java.io.IOException;

import io.balsa.kv.data.KvReply;

/** Ends a login at a node that names another one as the leader. */
public final class NotLeaderException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String leader;

    NotLeaderException(String leader) {
        super("the leader is at " + leader);
        this.leader = leader;
    }

    /** Returns the NOTLEADER error with the leader's address, as the node would have answered the request. */
    public KvReply.Failure reply() {
        return new KvReply.Failure(KvReply.Code.NOTLEADER, leader);
    }
}
