package ledger;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;

import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.mmap.MmapStorage;
import io.balsa.node.BalsaNode;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Holds the member's settings, and decides whether an empty directory founds the group or is rebuilt by its peers. The
 * settings after {@code dir} are optional.
 *
 * @param firstStart lets an empty directory found the group; only for a start by hand
 * @param foundUntil lets an empty directory found the group before this time, so it may stay in a pod's settings
 * @param clusterId the id that a restore has printed
 * @param bind the host to listen on, in place of the one in {@code members}
 */
@ConfigurationProperties("ledger")
record Member(int id, Map<Integer, String> members, String dir, boolean firstStart, Instant foundUntil,
              String clusterId, String bind, String keyFile, Duration electionTimeout) {
    /** A mistyped year would otherwise act as a flag that is left on. */
    private static final Duration MAX_FOUNDING = Duration.ofHours(1);

    Member {
        Objects.requireNonNull(dir, "name the member's directory in ledger.dir");
    }

    /** Returns the builder for a start at {@code now}. */
    BalsaNode builderAt(Instant now) {
        final Path path = Path.of(dir);
        final boolean isEmpty = MmapStorage.isEmpty(path);
        final boolean founds = isEmpty && !isRestored() && mayFoundAt(now);
        final BalsaNode member = BalsaNode.of(id, members, path).cluster("ledger")
            .bootstrap(founds).rebuild(isEmpty && !founds);
        if (isRestored()) {
            member.clusterId(clusterId);
        }
        if (bind != null) {
            member.network(network -> network.bind(new Endpoint(bind, Endpoint.parse(members.get(id)).port())));
        }
        if (keyFile != null) {
            member.clusterKey(ClusterKey.read(Path.of(keyFile)));
        }
        if (electionTimeout != null) {
            member.raft(raft -> raft.electionTimeout(electionTimeout));
        }
        if (isEmpty) {
            LoggerFactory.getLogger(Member.class).info("directory {} is empty at {}: member {} {}", dir, now, id,
                founds ? "founds the group" : "may not found the group, and waits for its peers to rebuild it");
        }
        return member;
    }

    private boolean isRestored() {
        return clusterId != null && !clusterId.isEmpty();
    }

    private boolean mayFoundAt(Instant now) {
        if (foundUntil != null && foundUntil.isAfter(now.plus(MAX_FOUNDING))) {
            throw new IllegalArgumentException("ledger.found-until is " + foundUntil + ", more than an hour after "
                + now + "; correct the time or the clock, or remove the time if the group exists");
        }
        return firstStart || (foundUntil != null && now.isBefore(foundUntil));
    }
}
