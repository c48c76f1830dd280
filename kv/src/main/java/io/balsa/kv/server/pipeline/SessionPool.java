package io.balsa.kv.server.pipeline;

import java.util.ArrayDeque;
import java.util.Iterator;

/** The sessions of this node that no connection uses now, every number of theirs answered. For any thread. */
public final class SessionPool {
    private final int capacity;
    private final ArrayDeque<NodeSession> idle = new ArrayDeque<>();

    public SessionPool(int capacity) {
        this.capacity = capacity;
    }

    /** A user's session that was used last, the least likely to have expired; or null. */
    synchronized NodeSession take(long owner) {
        final Iterator<NodeSession> sessions = idle.iterator();
        while (sessions.hasNext()) {
            final NodeSession session = sessions.next();
            if (session.owner == owner) {
                sessions.remove();
                return session;
            }
        }
        return null;
    }

    /** One of them, the last used when it was taken, has expired: those used before it have as well. */
    synchronized void forget() {
        idle.clear();
    }

    synchronized void giveBack(NodeSession session) {
        idle.push(session);
        if (idle.size() > capacity) {
            idle.removeLast();
        }
    }
}
