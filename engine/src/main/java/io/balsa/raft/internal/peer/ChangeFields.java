package io.balsa.raft.internal.peer;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.balsa.raft.Change;
import io.balsa.raft.internal.status.VersionRange;
import io.balsa.raft.shared.call.ChangeRules;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.wire.ChangeKind;
import io.balsa.raft.wire.ChangeRequestDecoder;
import io.balsa.raft.wire.ChangeRequestEncoder;

/**
 * Holds a {@link Change}, a lease, priorities or a raise as the message does. Fields that its kind lacks are 0 or
 * empty. A lease has its milliseconds in {@code member}; priorities are lines such as {@code 0=2} in {@code address}. A
 * raise is an {@code UPGRADE} with its version in {@code member}.
 *
 * <p>Otherwise {@code member} is the id of the node that the change concerns, and {@code leaving} that of the node
 * which it replaces.
 */
public record ChangeFields(ChangeKind kind, int member, int leaving, String address) {
    private static final Pattern PRIORITIES =
        Pattern.compile("(\\d{1,5}=\\d{1,3}\n){0," + Membership.MOST_MEMBERS + "}");

    /**
     * Returns a change of the lease, or throws an {@link IllegalArgumentException} for an invalid length. A length of
     * zero turns leases off.
     */
    public static ChangeFields ofLease(Duration length) {
        final Membership checked = Membership.of(Levels.LEADER_POLICY, List.of()).withLease(length);
        return new ChangeFields(ChangeKind.LEASE, (int) checked.lease().toMillis(), 0, "");
    }

    /**
     * Returns a change of the priorities, or throws an {@link IllegalArgumentException} for a number out of range. The
     * keys are node ids. Members that the map omits get priority 0.
     */
    public static ChangeFields ofPriorities(Map<Integer, Integer> priorities) {
        final Membership checked = Membership.of(Levels.LEADER_POLICY, priorities.entrySet().stream()
            .map(one -> new Member(one.getKey(), true, false, false, Membership.ANY_STORE, "", one.getValue()))
            .toList());
        return new ChangeFields(ChangeKind.PRIORITIES, 0, 0, checked.members().stream()
            .map(one -> one.id() + "=" + one.priority() + "\n").collect(Collectors.joining()));
    }

    /** Returns a raise to {@code version}, or throws an {@link IllegalArgumentException} if that is out of range. */
    public static ChangeFields ofVersion(int version) {
        if (version < 1 || version > VersionRange.MAX_VERSION) {
            throw new IllegalArgumentException("version: 1 to " + VersionRange.MAX_VERSION + ", not " + version);
        }
        return new ChangeFields(ChangeKind.UPGRADE, version, 0, "");
    }

    public static ChangeFields of(Change change) {
        return switch (change) {
            case Change.Add add -> new ChangeFields(ChangeKind.ADD, add.id(), 0, add.address());
            case Change.AddLearner add -> new ChangeFields(ChangeKind.ADD_LEARNER, add.id(), 0, add.address());
            case Change.Replace swap -> new ChangeFields(ChangeKind.REPLACE, swap.id(), swap.leaving(), swap.address());
            case Change.Remove remove -> new ChangeFields(ChangeKind.REMOVE, remove.id(), 0, "");
            case Change.Move move -> new ChangeFields(ChangeKind.MOVE, move.id(), 0, move.address());
            case Change.Cancel cancel -> new ChangeFields(ChangeKind.CANCEL, 0, 0, "");
            case Change.Upgrade upgrade -> new ChangeFields(ChangeKind.UPGRADE, 0, 0, "");
        };
    }

    void writeTo(ChangeRequestEncoder request) {
        request.kind(kind).member(member).leaving(leaving).address(address);
    }

    /**
     * Reads the change of a frame that ends at {@code end}; empty if the frame is malformed. That means a truncated
     * address, an unknown kind, or priorities in a wrong format. The numbers' ranges are left unchecked.
     */
    public static Optional<ChangeFields> read(ChangeRequestDecoder request, int end) {
        final int offset = request.limit() + ChangeRequestDecoder.addressHeaderLength();
        if (offset > end || request.addressLength() > end - offset
            || request.kindRaw() > ChangeKind.PRIORITIES.value()) {
            return Optional.empty();
        }
        final ChangeFields read =
            new ChangeFields(request.kind(), request.member(), request.leaving(), request.address());
        return read.kind != ChangeKind.PRIORITIES || PRIORITIES.matcher(read.address).matches() ? Optional.of(read)
            : Optional.empty();
    }

    /** Returns whether this change raises the group to the version in {@code member}. */
    public boolean isRaise() {
        return kind == ChangeKind.UPGRADE && member > 0;
    }

    /** Returns whether this change sets the lease or the priorities, which leaves the members as they are. */
    public boolean isPolicy() {
        return kind == ChangeKind.LEASE || kind == ChangeKind.PRIORITIES;
    }

    /** Returns whether the membership {@code now} already reflects this change; see {@link ChangeRules#isDone}. */
    public boolean isDone(Membership now) {
        return switch (kind) {
            case LEASE -> now.lease().toMillis() == member;
            case PRIORITIES -> {
                final Map<Integer, Integer> wanted = priorities();
                yield wanted.keySet().stream().allMatch(id -> now.find(id).isPresent())
                    && now.members().stream().allMatch(one -> one.priority() == wanted.getOrDefault(one.id(), 0));
            }
            default -> ChangeRules.isDone(change(), now);
        };
    }

    /**
     * Returns the membership that this change asks for, starting from {@code now}; see {@link ChangeRules#next}. A
     * change of priorities gives 0 to the members that it omits, and throws an {@code IllegalArgumentException} if it
     * names a node that is no member.
     */
    public Membership from(Membership now) {
        return switch (kind) {
            case LEASE -> now.withLease(Duration.ofMillis(member));
            case PRIORITIES -> {
                final Map<Integer, Integer> wanted = priorities();
                for (final int id : wanted.keySet()) {
                    if (now.find(id).isEmpty()) {
                        throw new IllegalArgumentException("node " + id + " is no member: those are "
                            + now.members().stream().map(Member::id).toList());
                    }
                }
                yield now.withMembers(
                    now.members().stream().map(one -> one.withPriority(wanted.getOrDefault(one.id(), 0))).toList());
            }
            default -> ChangeRules.next(change(), now);
        };
    }

    private Map<Integer, Integer> priorities() {
        final Map<Integer, Integer> priorities = new TreeMap<>();
        address.lines().map(line -> line.split("=", 2))
            .forEach(pair -> priorities.put(Integer.valueOf(pair[0]), Integer.valueOf(pair[1])));
        return priorities;
    }

    private Change change() {
        return switch (kind) {
            case ADD -> Change.add(member, address);
            case ADD_LEARNER -> Change.addLearner(member, address);
            case REPLACE -> Change.replace(leaving, member, address);
            case REMOVE -> Change.remove(member);
            case MOVE -> Change.move(member, address);
            case CANCEL -> Change.cancel();
            case UPGRADE -> Change.upgrade();
            case LEASE, PRIORITIES, NULL_VAL -> throw new IllegalStateException(kind + " changes no members");
        };
    }
}
