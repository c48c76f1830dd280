package io.balsa.kv.server.pipeline;

import java.util.ArrayDeque;
import java.util.Iterator;

/** Keeps the idle sessions of this member, all of whose commands are answered. For any thread. */
public final class SessionPool {
    private final int capacity;
    private final ArrayDeque<NodeSession> idle = new ArrayDeque<>();

    public SessionPool(int capacity) {
        this.capacity = capacity;
    }

    /** Takes a user's most recently used session, which is the least likely to have expired; or returns null. */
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

    /** Drops the idle sessions of all users, since one in use has expired and the idle ones are likely to be older. */
    synchronized void forget() {
        idle.clear();
    }

    /**
     * Adds an idle session, and drops the least recently used one if the pool is over its capacity. A dropped session
     * stays open in the store until it expires.
     */
    synchronized void giveBack(NodeSession session) {
        idle.push(session);
        if (idle.size() > capacity) {
            idle.removeLast();
        }
    }
}
