/**
 * Measures commits and reads with JMH, beside the bare disk and network, in one run: {@code benchmarks/bin/jmh}.
 *
 * <p>{@link io.balsa.benchmarks.Main} prints one table; each class is also an ordinary JMH benchmark. All groups are
 * three nodes in one JVM, over real Aeron UDP on loopback, with every commit forced to disk on a majority before it is
 * answered ({@code FORCED}). All calls but {@code submitAtFollower} go to the leader. {@code IdleLatency} and
 * {@code FeedRate} also have groups of one.
 *
 * <pre>
 * CheckpointCost     commits of a machine on disk and an ordinary one   a second
 * CommitLatency      offer, propose and typed submit, one at a time     percentiles
 * CommitThroughput   the same with 1 to 1,024 commands under way        a second
 * EventRate          a queue, its consumers, and commands beside one    a second
 * FeedRate           a feed from disk, and commits beside a consumer    a second
 * IdleLatency        offer with sleeping, yielding and spinning threads percentiles
 * ReadLatency        typed read, one at a time                          percentiles
 * ReadThroughput     offerRead and typed read, 64 and 1,024 under way   a second
 * LogAppend          one entry appended and forced                      beside FileFloor: plain files, one and three
 * LogRecovery        a start with a million entries                     beside an empty log
 * RemoteCallCost     a remote query or submit, at a group of one        a second, and CPU time by ThreadCpu
 * ReplayCost         a replay of a million typed commands               beside a restart
 * RoundTrip          one frame there and back                           beside UdpFloor: a plain socket, spinning
 * StateMapCost       changes, snapshots and restores, without a group   beside a TreePMap
 * StateMapRatios     a get, a view to encode, a restore with an index   beside a TreeMap, Jackson, and no index
 * StatePartsCost     a put in a savepoint or with an index              beside a plain put, and an index by hand
 *
 * default               without --quick       with --quick                                  JMH's option
 * benchmarks            all                   offer, submit, the floor of three files       REGEX
 * parameters            all                   bytes 64, outstanding 1024                    -p
 * JVMs for each row     3                     1                                             -f
 * warm-up               25 x 2 s              25 x 2 s                                      -wi, -w
 * measurement           3 x 3 s               5 x 1 s                                       -i, -r
 * </pre>
 *
 * <p>On two cores a typed call reaches its speed only after most of that warm-up. So a row takes a minute in each JVM:
 * {@code --quick} takes five minutes, and a run of all benchmarks several hours. Name those that you need, as in
 * {@code jmh --quick ReadLatency}.
 *
 * <p>Every option of JMH is passed on. With {@code -v}, {@code -o} or {@code -prof}, JMH's own output precedes the
 * table. {@code --json FILE} writes JMH's results to a file. Maven runs the same program:
 * {@code mvn -q -Pbench verify -DskipTests -pl benchmarks -am -Dbench.args=--quick}.
 */
package io.balsa.benchmarks;
