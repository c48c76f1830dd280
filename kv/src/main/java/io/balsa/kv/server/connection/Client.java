package io.balsa.kv.server.connection;

import io.balsa.kv.server.access.Permissions;
import io.balsa.kv.server.net.ClientSocket;
import io.balsa.kv.server.net.Origin;
import io.balsa.kv.server.pubsub.Subscriber;

/** Shows a connection to the code that lists, counts and ends connections. For any thread, unless a method differs. */
public interface Client {
    long id();

    ClientProfile profile();

    ClientSocket socket();

    Permissions permissions();

    Subscriber subscriber();

    Origin origin();

    long ageNs(long nowNs);

    /** Returns for how long the connection has had nothing to do. */
    long idleNs(long nowNs);

    /** Tells whether the client has yet to finish the handshake or to authenticate. */
    boolean isStranger();

    /** Ends the connection when the request that waits is answered. For the thread that answers it. */
    void endAfterReply();

    /** Ends the connection soon. */
    void evict();

    void closeSocket();
}
