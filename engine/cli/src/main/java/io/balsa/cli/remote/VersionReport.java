package io.balsa.cli.remote;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

import io.balsa.raft.RaftMetrics.Versions;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Membership;

/**
 * Describes the versions of a group for an operator. The components are the fields of {@code group version --json}.
 *
 * @param requested   exceeds {@code version} while a raise is pending
 * @param storedByAll the oldest version that a member has stored; null until the leader has heard all
 */
record VersionReport(int version, int requested, Integer storedByAll, List<Member> members) {
    /** Describes a member as of its last handshake. The versions are null if the leader does not know them. */
    record Member(int id, boolean connected, Integer oldest, Integer newest, Integer stored) {
        private String line() {
            if (newest == null) {
                return "node " + id + (connected ? ": the leader does not know its versions" : " does not answer");
            }
            return "node " + id + " knows "
                + (oldest.equals(newest) ? "version " + newest + " only" : "versions " + oldest + " to " + newest)
                + ", has stored version " + stored + (connected ? "" : ", does not answer");
        }
    }

    static VersionReport of(RaftStatus leader, Versions versions) {
        final List<Member> members = new ArrayList<>();
        for (final Membership.Member member : leader.members().membership().members()) {
            final int id = member.id();
            final boolean connected = id == leader.nodeId()
                || leader.peers().stream().anyMatch(peer -> peer.nodeId() == id && peer.connected());
            final Versions.Member known = versions.members().get(id);
            members.add(known == null ? new Member(id, connected, null, null, null)
                : new Member(id, connected, known.oldest(), known.newest(), known.stored()));
        }
        return new VersionReport(versions.committed(), versions.requested(),
            versions.oldestStored().isPresent() ? versions.oldestStored().getAsInt() : null, members);
    }

    /** Returns the group's version, a line for each member, and what the operator may do next. */
    List<String> lines() {
        final List<String> lines = new ArrayList<>(List.of("version " + version));
        members.forEach(member -> lines.add(member.line()));
        members.stream().filter(member -> member.newest != null && member.newest < version).forEach(member -> lines.add(
            "node " + member.id + " cannot follow the group: start a release there that knows version " + version));
        final int knownByAll =
            members.stream().mapToInt(member -> member.connected && member.newest != null ? member.newest : 0).min()
                .orElse(0);
        if (requested > version) {
            lines.add("a raise to version " + requested + " is pending: keep the new release on all members, and repeat"
                + " 'group version " + requested + "'");
        } else if (knownByAll > version) {
            lines.add("all members know version " + knownByAll + ": 'group version " + knownByAll + "' switches to it,"
                + " and ends the way back");
        }
        if (storedByAll != null && storedByAll > 0) {
            lines.add("all members have stored version " + storedByAll + ": a release may declare oldestVersion "
                + storedByAll + ", and delete the older rules");
        }
        final String behind = members.stream().filter(member -> member.stored == null || member.stored < version)
            .map(member -> String.valueOf(member.id)).collect(Collectors.joining(", "));
        if (version > 0 && !behind.isEmpty()) {
            lines.add("oldestVersion " + version + " must wait until that version is stored at node " + behind);
        }
        return lines;
    }
}
