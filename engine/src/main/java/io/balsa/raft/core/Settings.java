package io.balsa.raft.core;

/**
 * Holds the settings that a core gets at its start.
 *
 * @param selfId this server's id
 * @param peerIds the ids of the other voters, unless the log holds a configuration
 * @param electionTimeoutNs the time T; election timeouts are drawn from [T, 2T)
 * @param heartbeatNs the interval between a leader's heartbeats
 * @param resendNs after this time and a round trip, an empty message follows unacknowledged entries to detect a loss
 * @param diskStallNs a leader whose disk has made nothing durable for this long lets another server lead
 * @param preVote whether to use Pre-Vote (thesis §9.6)
 * @param checkQuorum whether a leader without a majority steps down (thesis §6.2)
 * @param noOpPerTerm whether a leader opens its term with a no-op (thesis §6.4)
 * @param voter whether this server may vote and campaign from the start
 * @param rebuilt whether this server lost its log, and waits for {@link Readmission}
 * @param forgotVotes whether it lost its vote as well
 * @param unsafeRecovery whether a rebuilt server may become a voter by {@link UnsafeRecovery}
 * @param joining whether this server is a newcomer, which has promised nothing and does not vote yet
 * @param storeId this server's storage id; see {@link Configuration#isStoreOf}
 * @param handOverWhenStalled whether a leader hands over when its own disk or state machine holds callers up
 */
@SuppressWarnings("ArrayRecordComponent") // rows are addressed by it in every cycle; nobody compares settings
public record Settings(int selfId, int[] peerIds, long electionTimeoutNs, long heartbeatNs, long resendNs,
                       long diskStallNs, boolean preVote, boolean checkQuorum, boolean noOpPerTerm, boolean voter,
                       boolean rebuilt, boolean forgotVotes, boolean unsafeRecovery,
                       boolean joining, long storeId, boolean handOverWhenStalled) {
}
