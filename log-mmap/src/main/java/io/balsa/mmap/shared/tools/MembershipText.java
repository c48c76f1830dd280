package io.balsa.mmap.shared.tools;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import org.jspecify.annotations.NullMarked;

/**
 * Formats a membership as one line: {@code level 2: 1 voter 10.0.0.1:9000 store 5704e, 4 learner ...}. During a change,
 * a member may be a {@code former voter} or a {@code future voter}.
 * A version, a lease and priorities show where they are set.
 */
@NullMarked
public final class MembershipText {
    private MembershipText() {
    }

    /** Returns {@code membership} as one line of text. */
    public static String of(Membership membership) {
        final String lease = membership.lease().isZero() ? "" : ", lease " + membership.lease().toMillis() + "ms";
        final String version = membership.version() == 0 ? "" : ", version " + membership.version();
        return "level " + membership.level() + version + lease + ": " + (membership.members().isEmpty() ? "nobody"
            : membership.members().stream().map(MembershipText::of).collect(Collectors.joining(", ")));
    }

    private static String of(Member member) {
        return member.id() + " " + roles(member) + " " + (member.address().isEmpty() ? "" : member.address() + " ")
            + (member.priority() == 0 ? "" : "priority " + member.priority() + " ")
            + "store " + (member.store() == Membership.ANY_STORE ? "any" : Long.toHexString(member.store()));
    }

    private static String roles(Member member) {
        final List<String> roles = new ArrayList<>();
        if (member.votes()) {
            roles.add("voter");
        }
        if (member.voted()) {
            roles.add("former voter");
        }
        if (member.willVote()) {
            roles.add("future voter");
        }
        return roles.isEmpty() ? "learner" : String.join(" and ", roles);
    }
}
