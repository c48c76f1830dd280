package io.balsa.benchmarks.rig.peers;

import java.io.IOException;

import io.balsa.benchmarks.rig.load.Subject;

/** Runs one member of each of many groups, which are numbered from 0. */
public interface GroupHost {
    /** The peers' election timeout. It spares them heartbeats, and elections while their code is cold. */
    int PEER_TIMEOUT_MS = 4000;

    /** Starts this host's member of {@code group}. */
    Member start(int group) throws IOException;

    static String name(int group) {
        return "group-" + group;
    }

    /** Returns the host that should lead a group of a peer. Balsa's hosts choose by themselves. */
    static int leaderOf(int group) {
        return group % Subject.NODES;
    }
}
