package io.balsa.raft.testkit;

/**
 * Summarizes a run that passed all checks.
 *
 * @param virtualNs     the run's length in virtual time
 * @param recoveryNs    how long after the last fault the group took to commit a new command and converge
 * @param faults        injected faults such as crashes and partitions, without lost frames
 * @param indeterminate commands with no answer, or with an unknown outcome
 * @param snapshots     snapshots taken, on all nodes
 * @param installed     snapshots received in full from another node
 * @param goneOn        how often a snapshot transfer resumed past its first byte after a loss
 * @param handedOver    how often a new leader resumed another leader's snapshot transfer
 * @param cutShort      snapshots that were partly received when the receiving process ended
 * @param fingerprint   a hash of every frame sent and its time; equal for two runs of one seed
 * @param changes       completed changes of members
 * @param successions   requested hand-overs of leadership that succeeded
 */
public record SimReport(long seed, int nodes, long events, long virtualNs, long recoveryNs, long elections, long faults,
                        long framesSent, long framesLost, long committed, long acknowledged, long rejected,
                        long indeterminate, long reads, long readsRefused, long snapshots, long installed,
                        long goneOn, long handedOver, long cutShort, long fingerprint, long changes,
                        long successions) {}
