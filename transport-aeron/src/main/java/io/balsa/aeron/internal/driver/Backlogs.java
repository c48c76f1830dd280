package io.balsa.aeron.internal.driver;

import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.List;

import io.aeron.driver.NetworkPublication;
import io.balsa.aeron.internal.Streams;
import org.agrona.ErrorHandler;

/**
 * Sends what waits in a driver's publications, between its turns. A turn sends only one datagram of each, and visits
 * every socket and image for that. Without access to Aeron's method, nothing is sent here and the turns do it all.
 */
final class Backlogs {
    /** The most datagrams of one publication in one call. */
    static final int MAX_DATAGRAMS = 256;
    private static final MethodHandle SEND = DriverParts.sendOfPublication().orElse(null);

    /** The control streams come first, so that their frames wait for no entries. */
    private final List<NetworkPublication> publications = new ArrayList<>();
    private final ErrorHandler errors;

    Backlogs(ErrorHandler errors) {
        this.errors = errors;
    }

    static boolean canSend() {
        return SEND != null;
    }

    /** Adds a publication, except that of snapshots within this host: its long datagrams would hold up the loop. */
    void add(NetworkPublication publication, boolean leavesHost) {
        if (canSend() && (leavesHost || publication.streamId() != Streams.SNAPSHOT)) {
            publications.add(publication.streamId() == Streams.CONTROL ? 0 : publications.size(), publication);
        }
    }

    void remove(NetworkPublication publication) {
        publications.remove(publication);
    }

    /** Sends as much as windows, pace and sockets allow, and returns the number of datagrams. */
    int send(long nowNs) {
        int sent = 0;
        for (int i = 0; i < publications.size(); i++) {
            sent += send(publications.get(i), nowNs);
        }
        return sent;
    }

    /** Does the same for the publication of one session. */
    int sendOf(int sessionId, long nowNs) {
        for (int i = 0; i < publications.size(); i++) {
            if (publications.get(i).sessionId() == sessionId) {
                return send(publications.get(i), nowNs);
            }
        }
        return 0;
    }

    private int send(NetworkPublication publication, long nowNs) {
        int sent = 0;
        while (sent < MAX_DATAGRAMS && trySend(publication, nowNs)) {
            sent++;
        }
        return sent;
    }

    private boolean trySend(NetworkPublication publication, long nowNs) {
        try {
            return (int) SEND.invokeExact(publication, nowNs) > 0;
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            errors.onError(e); // as in a turn
            return false;
        }
    }
}
