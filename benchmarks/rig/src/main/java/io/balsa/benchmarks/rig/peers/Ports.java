package io.balsa.benchmarks.rig.peers;

import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.rig.load.Subject;

/** Where the nodes of a subject listen; each subject of a rig has ports of its own. */
public final class Ports {
    /** The port of a node at which {@link Gate} listens. */
    static final int GATE = 9;
    /** The port of a node at which {@link HostedMembers} watch it, or a {@link ClientSubject} has it time itself. */
    static final int CONTROL = 8;

    /** The property that is true where each node has a host of its own; else all share one address. */
    public static final String HOSTS_PROPERTY = "rig.hosts";
    static final boolean ON_HOSTS = Boolean.getBoolean(HOSTS_PROPERTY);

    /** The property with the address that the nodes share, in the place of loopback. */
    public static final String ADDRESS_PROPERTY = "rig.address";

    /** The property with the first port. */
    public static final String PROPERTY = "rig.port";

    private static final int DEFAULT_FIRST = 19_400;
    private static final int EACH = 10;
    private static final int RANGE_FIRST = 28_000;
    private static final int RANGE = 200;
    /** So many subjects can run at once. */
    public static final int RANGES = 23;

    private Ports() {
    }

    /** The first port of the rig with this process id; each further subject at the same time adds 1 to the id. */
    public static int firstFor(long pid) {
        return RANGE_FIRST + RANGE * (int) (pid % RANGES);
    }

    /** Port {@code number}, 0 to 9, of node {@code id}. */
    public static int of(int id, int number) {
        return Integer.getInteger(PROPERTY, DEFAULT_FIRST) + EACH * id + number;
    }

    /** The same port, with its address. */
    static String address(int id, int number) {
        return host(id) + ':' + of(id, number);
    }

    /** The IP address of node {@code id}. */
    public static String host(int id) {
        return ON_HOSTS ? Hosts.address(id) : System.getProperty(ADDRESS_PROPERTY, "127.0.0.1");
    }

    /** A list with one item for each node. */
    static String forAll(IntFunction<String> item, String separator) {
        return IntStream.range(0, Subject.NODES).mapToObj(item).collect(Collectors.joining(separator));
    }
}
