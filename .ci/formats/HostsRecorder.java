package io.balsa.typed;

import static io.balsa.typed.Loans.PATIENCE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.balsa.raft.CommandId;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Feed;

/**
 * Writes the directories of {@link LoanHosts} with the version on the class path: {@code DIR}. In each group, loan 1
 * comes from a session that stays open, 2 from one that is closed, and 3 from a member's own. A stream that is closed
 * and one that stays open bring the others. The position of the feed and the snapshot lie between the streams. All
 * hosts end as by {@code kill -9}.
 */
final class HostsRecorder {
    public static void main(String[] arguments) throws IOException {
        final Path dir = Path.of(arguments[0]);
        try (LoanHosts hosts = new LoanHosts()) {
            hosts.start(dir, true);
            for (final String group : LoanHosts.GROUPS.keySet()) {
                record(group, hosts.membersOf(group), dir);
            }
            Runtime.getRuntime().halt(0);
        }
    }

    private static void record(String group, List<LoanHosts.Member> members, Path dir) throws IOException {
        final TypedNode<Loans.Lend, Integer> node = members.getFirst().node();
        node.enableFeed(PATIENCE).orElseThrow();
        final long open = lendInNewSession(node, 1);
        final long closed = lendInNewSession(node, 2);
        node.closeSession(closed, PATIENCE).orElseThrow();
        Files.writeString(dir.resolve(group + ".sessions"), open + " " + closed);
        node.submit(Loans.lend(3), PATIENCE).orElseThrow();
        try (CommandStream<Loans.Lend, Integer> stream = node.stream()) {
            Loans.send(stream, 4, Loans.BACKED_UP);
        }

        members.forEach(LoanHosts.Member::lent); // each catches up
        final Feed.Position next = ((Feed.Batch<Loans.Lend>) node.feed(Feed.Position.START, 1 << 20, PATIENCE)).next();
        Files.writeString(dir.resolve(group + ".position"), next.clusterId() + " " + next.index() + " " + next.term());
        if (group.equals(LoanHosts.WITH_SNAPSHOT)) {
            members.forEach(member -> member.node().raft().takeSnapshot().join());
        }
        Loans.send(members.getLast().node().stream(), Loans.BACKED_UP + 1, Loans.ALL);
        members.forEach(LoanHosts.Member::lent);
    }

    private static long lendInNewSession(TypedNode<Loans.Lend, Integer> node, int number) {
        final long session = node.openSession(PATIENCE).orElseThrow();
        node.submit(new CommandId(session, 1), Loans.lend(number), PATIENCE).orElseThrow();
        return session;
    }
}
