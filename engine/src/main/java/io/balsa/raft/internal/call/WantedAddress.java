package io.balsa.raft.internal.call;

import io.balsa.raft.internal.peer.ChangeFields;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.spi.Transport.AddressMatch;
import io.balsa.raft.wire.ChangeKind;

/**
 * Checks the address that a change names, which {@code ChangeRules} cannot do without a transport. Only the leader
 * checks, before it writes or answers, so stored entries replay whatever addresses they hold.
 *
 * <p>A check throws {@code IllegalArgumentException} to refuse the change, and returns false while the transport has
 * yet to decide.
 */
final class WantedAddress {
    private WantedAddress() {
    }

    /** Checks that the member of a change that needs no entry of its own is listed at the wanted address. */
    static boolean checkListed(ChangeFields change, Membership now, Transport transport) {
        if (!namesAddress(change) || change.address().isEmpty()) {
            return true;
        }
        final String listed = now.find(change.member()).orElseThrow().address();
        final AddressMatch match = transport.compareAddresses(change.address(), listed);
        if (listed.isEmpty() || match == AddressMatch.SAME) {
            return true;
        }
        if (match == AddressMatch.PENDING) {
            return false;
        }
        throw new IllegalArgumentException("node " + change.member() + " is a member already, at " + listed
            + " and not at " + change.address() + ": use move if it has moved there, or give a new machine an unused id"
            + " and use replace or add");
    }

    /** Checks that the wanted address is well formed, and belongs to no other member that stays. */
    static boolean checkFree(ChangeFields change, Membership now, Transport transport) {
        if (!namesAddress(change)) {
            return true;
        }
        boolean isDecided = true;
        for (final Member member : now.members()) {
            final boolean isRival = member.id() != change.member() && !member.address().isEmpty()
                && !(change.kind() == ChangeKind.REPLACE && member.id() == change.leaving());
            // A comparison with no address still checks the form, which a group of one needs too.
            final AddressMatch match = transport.compareAddresses(change.address(), isRival ? member.address() : "");
            if (match == AddressMatch.PENDING) {
                isDecided = false;
            } else if (isRival && match != AddressMatch.DISTINCT) {
                throw new IllegalArgumentException("node " + change.member() + " cannot be at " + change.address()
                    + (match == AddressMatch.SAME ? ", since node " + member.id() + " is at "
                        : ", since it would share a port with node " + member.id() + " at ")
                    + member.address() + ": give another address, or move, replace or remove node " + member.id());
            }
        }
        return isDecided;
    }

    /** Checks that the leader is moved only to where it runs, since it would write that address back. */
    static boolean checkLeader(ChangeFields change, int leader, Transport transport) {
        final String own = transport.addressOf(leader);
        if (change.kind() != ChangeKind.MOVE || change.member() != leader || own.isEmpty()
            || change.address().isEmpty()) {
            return true;
        }
        return switch (transport.compareAddresses(change.address(), own)) {
            case SAME -> true;
            case PENDING -> false;
            case OVERLAPPING, DISTINCT -> throw new IllegalArgumentException("node " + leader + " leads, and runs at "
                + own + " and not at " + change.address() + ": to move it, restart it at the new address");
        };
    }

    static boolean namesAddress(ChangeFields change) {
        return switch (change.kind()) {
            case ADD, ADD_LEARNER, REPLACE, MOVE -> true;
            case REMOVE, CANCEL, UPGRADE, LEASE, PRIORITIES, NULL_VAL -> false;
        };
    }
}
