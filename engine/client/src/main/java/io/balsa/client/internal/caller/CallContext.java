package io.balsa.client.internal.caller;

import java.util.random.RandomGenerator;

/** Holds the parts of a client that all its calls share. */
record CallContext(Wire wire, Timers timers, RandomGenerator random, KnownPorts ports, Envelopes envelopes,
                   KeepAliveSender keepAlives, CloseWatch closeWatch, QueryWindows windows, CandidateSearch search) {
    private static final int CHECKS_IN_TIMEOUT = 16;

    long electionTimeoutNs() {
        return ports.electionTimeoutNs();
    }

    /** Returns the interval at which a call checks whether a transfer has ended, since the wire gives no notice. */
    long transferCheckNs() {
        return electionTimeoutNs() / CHECKS_IN_TIMEOUT;
    }
}
