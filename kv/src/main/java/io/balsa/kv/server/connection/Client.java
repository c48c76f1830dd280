package io.balsa.kv.server.connection;

import io.balsa.kv.server.access.Permissions;
import io.balsa.kv.server.net.ClientSocket;
import io.balsa.kv.server.net.Origin;
import io.balsa.kv.server.pubsub.Subscriber;

/** Shows a connection to the code that lists, counts and ends connections. For any thread, unless a method differs. */
public interface Client {
    /** Returns the connection's id, which is unique within this run of the node. */
    long id();

    ClientProfile profile();

    ClientSocket socket();

    Permissions permissions();

    Subscriber subscriber();

    Origin origin();

    /** Returns the time from the connection's acceptance to {@code nowNs}, a value of {@code System.nanoTime()}. */
    long ageNs(long nowNs);

    /** Returns for how long the connection has had nothing to do. */
    long idleNs(long nowNs);

    /** Tells whether the client has yet to finish the TLS handshake or to authenticate. */
    boolean isStranger();

    /** Ends the connection once the current blocking request is answered. For the thread that answers it. */
    void endAfterReply();

    /** Has the connection read no further request, answer those that it has read, and end. Does not wait. */
    void finish();

    /** Ends the connection soon, without waiting for outstanding replies. */
    void evict();

    /** Closes the socket at once. The connection keeps its other resources until it ends. */
    void closeSocket();
}
