package io.balsa.raft.internal.identity;

import java.util.function.Supplier;

import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Membership.Member;

/**
 * Passes memberships to {@link PeerAddresses}, except those that a follower only passes through as it catches up. A
 * newcomer may replay hundreds of them, and a connection to each former member would exhaust its memory.
 *
 * <p>A membership is <i>withheld</i> until this log is as long as the leader's was when that membership arrived. So the
 * wait also ends for a follower that always lags. It ends at once with the loss of that leader, since the members in
 * the log may be the only way to the next one.
 */
public final class MembershipReplay {
    private final Supplier<RaftCore> core;
    private final Links links;
    private final PeerAddresses addresses;
    /** The last membership that {@code addresses} was given. */
    private Members passed;
    private Members newest;
    private boolean isWithholding;
    /** The leader when {@code newest} arrived, and the last index that it had reported; 0 at a leader. */
    private int leader;
    private long leaderIndex;

    /** {@code recovered} is the newest membership at the start. {@code core} is first called in a cycle. */
    public MembershipReplay(Supplier<RaftCore> core, Links links, PeerAddresses addresses, Members recovered) {
        this.core = core;
        this.links = links;
        this.addresses = addresses;
        passed = recovered;
        newest = recovered;
    }

    /** Takes the membership that is now in force, from the entry at {@code index}. */
    public void configured(long index, Members members) {
        newest = members;
        leader = core.get().leaderId();
        final int leaderRow = links.rowOf(leader);
        leaderIndex = leaderRow < 0 ? 0 : links.promisedIndex(leaderRow, core.get().currentTerm());
        releaseSkipped();
        if (index < leaderIndex) {
            withhold();
        } else {
            pass();
        }
    }

    /** Frees the rows of the servers that came and went in withheld memberships, before they displace real peers. */
    private void releaseSkipped() {
        for (int row = 0; row < links.rows().count(); row++) {
            if (links.isAddressWithheld(row) && !core.get().belonging().needs(links.id(row))) {
                links.rows().takeBack(links.id(row));
            }
        }
    }

    private void withhold() {
        isWithholding = true;
        for (final Member member : newest.membership().members()) {
            if (links.rowOf(member.id()) >= 0
                && (!member.address().isEmpty() || addresses.refusesFrames(member.id()))) {
                links.setAddressWithheld(member.id(), addresses.addressOf(member.id()).isEmpty());
            }
        }
    }

    private void pass() {
        isWithholding = false;
        newest.membership().members().forEach(member -> links.setAddressWithheld(member.id(), false));
        addresses.configured(passed, newest, core.get().leaderId());
        passed = newest;
    }

    /** Passes on a withheld membership whose wait is over. Called in every cycle. */
    void poll() {
        if (isWithholding
            && (core.get().lastIndex() >= leaderIndex || core.get().belonging().leaderHeard() != leader)) {
            pass();
        }
    }

    boolean isWithholding() {
        return isWithholding;
    }
}
