package io.balsa.typed;

import static io.balsa.typed.Loans.PATIENCE;

import java.nio.file.Path;
import java.util.List;

import io.balsa.node.BalsaHost;

/**
 * Writes the directories of three hosts with the version on the class path: {@code DIR}. The group "gone" is deleted.
 * So is generation 0 of "again", whose generation 1 has one loan. All hosts end as by {@code kill -9}.
 */
final class GenerationsRecorder {
    public static void main(String[] arguments) {
        try (LoanHosts opened = new LoanHosts()) {
            final List<BalsaHost> hosts = opened.open(Path.of(arguments[0]));
            for (final String group : List.of("gone", "again")) {
                found(hosts, group, 0);
                hosts.forEach(host -> host.delete(group, 0));
            }
            found(hosts, "again", 1);
            Runtime.getRuntime().halt(0);
        }
    }

    private static void found(List<BalsaHost> hosts, String group, long generation) {
        final List<LoanHosts.Member> members = hosts.stream()
            .map(host -> LoanHosts.Member.start(host.group(group).generation(generation).bootstrap(true))).toList();
        members.getFirst().node().submit(Loans.lend(1), PATIENCE).orElseThrow();
        members.forEach(LoanHosts.Member::lent); // each catches up
    }
}
