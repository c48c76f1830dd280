package io.balsa.raft.core;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Who belongs to a group, for tests. A server's directory bears its id, until somebody wipes it. */
@SuppressWarnings("ArrayRecordComponent") // configurations are read, never compared
record Roster(int[] voters, int[] outgoing, int[] next, int[] learners, long leaseNs, int favourite)
    implements Configuration {
    private static final int[] NOBODY = {};

    /** The entries that say so, by what no two entries of one group have in common. */
    record Place(long index, long term) {
    }

    static Roster of(int... voters) {
        return new Roster(voters, NOBODY, NOBODY, NOBODY, 0, 0);
    }

    /** The same group on its way to these voters. */
    Roster to(int... voters1) {
        return new Roster(voters, NOBODY, voters1, learners, leaseNs, favourite);
    }

    /** The same group with these learners. */
    Roster with(int... learners1) {
        return new Roster(voters, outgoing, next, learners1, leaseNs, favourite);
    }

    /** The same group with this lease. */
    Roster leasing(long millis) {
        return new Roster(voters, outgoing, next, learners, millis * 1_000_000, favourite);
    }

    /** The same group, in which only this server has a priority. */
    Roster preferring(int server) {
        return new Roster(voters, outgoing, next, learners, leaseNs, server);
    }

    @Override
    public int priorityOf(int server) {
        return server == favourite ? 1 : 0;
    }

    @Override
    public boolean knowsStoreOf(int server) {
        return true;
    }

    @Override
    public boolean isStoreOf(int server, long storeId) {
        return server == storeId;
    }

    @Override
    public Roster joint() {
        return new Roster(next, voters, NOBODY, without(learners, next), leaseNs, favourite);
    }

    @Override
    public Roster settled() {
        return new Roster(voters, NOBODY, NOBODY, learners, leaseNs, favourite);
    }

    /** Whether this server is one of those that decide. */
    boolean decides(int server) {
        return Configurations.contains(voters, server) || Configurations.contains(outgoing, server);
    }

    private static int[] without(int[] ids, int... others) {
        return Arrays.stream(ids).filter(id -> IntStream.of(others).noneMatch(other -> other == id)).toArray();
    }

    @Override
    public String toString() {
        final Map<String, int[]> parts = new TreeMap<>(Map.of(" before: ", outgoing, " learning: ", learners,
            " to: ", next));
        return "voters " + text(voters) + parts.entrySet().stream().filter(part -> part.getValue().length > 0)
            .map(part -> "," + part.getKey() + text(part.getValue())).collect(Collectors.joining());
    }

    private static String text(int... ids) {
        return Arrays.stream(ids).mapToObj(Integer::toString).collect(Collectors.joining(" "));
    }
}
