package io.balsa.admin;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

import io.balsa.node.GroupMembers;
import io.balsa.raft.spi.Levels;

/**
 * Describes a node that is about to join a group.
 *
 * @param places   the addresses that it was given, its own among them
 * @param replaced the member whose place it is to take
 */
public record Newcomer(int id, SortedMap<Integer, String> places, OptionalInt replaced) {
    /**
     * Returns why the group cannot accept this node, as one line, or empty if it can.
     *
     * @param where the address at which the group was asked
     * @param program whose commands the line may name
     */
    public Optional<String> refusal(GroupMembers group, String where, String program) {
        if (group.level() < Levels.MEMBERS) {
            return Optional.of("the cluster of " + where + " takes no new members yet: start all its founders on "
                + "this release, and check with '" + program + " member list' that it has left level 1");
        }
        if (votesIn(group)) {
            return Optional.of("node " + id + " is a member already: start it on its own directory, with --rebuild "
                + "where that is lost, or give the new node another id");
        }
        if (replaced.isPresent() && group.find(replaced.getAsInt()).isEmpty()) {
            return Optional.of("node " + replaced.getAsInt() + " is no member and cannot be replaced: those are "
                + group.members().stream().map(GroupMembers.Member::id).toList());
        }
        return Optional.empty();
    }

    /**
     * Returns whether {@code group} has a voter with this node's id already, as after it has joined and lost its
     * directory.
     */
    public boolean votesIn(GroupMembers group) {
        return group.find(id).filter(member -> member.role().votes()).isPresent();
    }

    /** Returns {@code places} plus the addresses of the members, except a member whose address this node takes over. */
    public SortedMap<Integer, String> placesIn(GroupMembers group) {
        final SortedMap<Integer, String> all = new TreeMap<>(places);
        group.members().stream()
            .filter(member -> !member.address().isEmpty() && !member.address().equals(places.get(id)))
            .forEach(member -> all.putIfAbsent(member.id(), member.address()));
        return all;
    }
}
