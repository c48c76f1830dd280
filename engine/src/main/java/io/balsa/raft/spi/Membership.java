package io.balsa.raft.spi;

import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lists all members of a group, as a log entry or a snapshot header stores them. Little endian:
 *
 * <pre>
 *  | format 1 | level 1 | count 2 | members, by id |
 *  member:     | id 2 | roles 1 | store 8 | length 2 | address, UTF-8 |
 *  format 4 has | version 2 | former version 2 | before the members
 *  formats 3 and 4 end with | lease, ms 4 | priority 1, for each member |
 *  from level 8 on, every format ends with | founding 8 |
 * </pre>
 *
 * {@code roles} adds up 1 for {@link Member#votes}, 2 for {@link Member#voted} and 4 for {@link Member#willVote}.
 * {@code format} is 1 up to level 2, and 2 above it: the programs of level 2 check only the format. It is 3
 * where there is a lease or a priority, which need {@link Levels#LEADER_POLICY}, and 4 where the version is above 0.
 * The former version differs from the version only in the log entry of a raise.
 *
 * <p>This record and {@link Member} hold a group's settings and may gain components, so they do not suit record
 * patterns. Store a membership with {@link #encode}, which omits nothing.
 *
 * @param level    which messages and formats all members know, see {@link Levels}
 * @param members  63 at most
 * @param lease    how long a member that has heard the leader helps to elect no other, in whole milliseconds; zero for
 *                 a group without leases
 * @param founding the random id that the group gets with {@link Levels#FOUNDING} and then keeps, or
 *                 {@link #NO_FOUNDING}. It differs between groups that were founded under one cluster id
 * @param version  the {@linkplain Versioned version} of the state machine's rules, 0 to 65,535
 */
public record Membership(int level, List<Member> members, Duration lease, long founding, int version) {
    /** The largest group, learners included. */
    public static final int MOST_MEMBERS = 63;
    /** The longest address of a member, in bytes of UTF-8. */
    public static final int MAX_ADDRESS_BYTES = 255;
    /** Matches any storage id, for a member whose own is still unknown. */
    public static final long ANY_STORE = 0;
    /** Stands for the id of the founding while the group has none. */
    public static final long NO_FOUNDING = 0;

    private static final int FIRST_FORMAT = 1;
    private static final int LAST_LEVEL_OF_FIRST_FORMAT = 2;
    /** The format above level 2 for a group without a lease or priorities. */
    private static final int PLAIN_FORMAT = 2;
    /** The format of a group at version 0 that has a lease or a priority. */
    private static final int POLICY_FORMAT = 3;
    /** The newest format. Version 1.3.0 cannot read it, so it is written only above version 0. */
    private static final int VERSIONED_FORMAT = 4;
    private static final int HEADER_BYTES = 4;
    private static final int VERSION_BYTES = 2 * Short.BYTES;
    /** The encoded length of a member, without the bytes of its address and priority. */
    private static final int FIXED_MEMBER_BYTES = 13;
    private static final int VOTES = 1;
    private static final int VOTED = 2;
    private static final int WILL_VOTE = 4;
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    /**
     * Sorts the members by id, and checks each value against its bounds. It also refuses a repeated id, and a lease,
     * priority, founding or version that {@code level} does not allow.
     */
    public Membership {
        members = members.stream().sorted(Comparator.comparingInt(Member::id)).toList();
        require(level >= 1 && level <= 0xFF, "level: 1 to 255, not " + level);
        require(members.size() <= MOST_MEMBERS, "members: at most " + MOST_MEMBERS + ", not " + members.size());
        require(members.stream().mapToInt(Member::id).distinct().count() == members.size(),
            "members: each id once, not " + members.stream().map(Member::id).toList());
        require(!lease.isNegative() && lease.compareTo(Duration.ofMillis(Integer.MAX_VALUE)) <= 0
            && lease.equals(Duration.ofMillis(lease.toMillis())),
            "lease: zero or whole milliseconds, below 24 days, not " + lease);
        require(level >= Levels.LEADER_POLICY || !hasPolicy(members, lease),
            "a lease or a priority needs level " + Levels.LEADER_POLICY + ", not " + level);
        require(level >= Levels.FOUNDING || founding == NO_FOUNDING,
            "the id of a founding needs level " + Levels.FOUNDING + ", not " + level);
        require(version >= 0 && version <= 0xFFFF, "version: 0 to 65535, not " + version);
        require(level >= Levels.VERSIONS || version == 0,
            "a version above 0 needs level " + Levels.VERSIONS + ", not " + level);
    }

    /**
     * Returns a membership without a lease or the id of a founding, at version 0. To copy a membership, use the
     * {@code with} methods, which keep those.
     */
    public static Membership of(int level, List<Member> members) {
        return new Membership(level, members, Duration.ZERO, NO_FOUNDING, 0);
    }

    /**
     * Describes one member: its id, storage id, address, roles and priority.
     *
     * @param id       0 to 65535
     * @param votes    whether it is a voter
     * @param voted    whether it was one before the change under way; a majority of those must agree as well, until the
     *                 change is complete
     * @param willVote whether it will vote once the newcomers have caught up
     * @param store    the {@link Storage.Identity#storeId} of its directory, or {@link #ANY_STORE}
     * @param address  where its peers find it, as their {@link Transport} understands it; empty where they know anyway
     * @param priority 0 to 255; a leader hands over to a voter with a higher one
     */
    public record Member(int id, boolean votes, boolean voted, boolean willVote, long store, String address,
                         int priority) {
        /** Checks each value against its bounds. */
        public Member {
            require(id >= 0 && id <= 0xFFFF, "member ids are 0 to 65535, not " + id);
            require(address.getBytes(StandardCharsets.UTF_8).length <= MAX_ADDRESS_BYTES,
                "the address of node " + id + " has more than " + MAX_ADDRESS_BYTES + " bytes: " + address);
            require(priority >= 0 && priority <= 0xFF, "the priority of node " + id + ": 0 to 255, not " + priority);
        }

        /** Returns a copy with new values of {@code votes}, {@code voted} and {@code willVote}, in that order. */
        public Member with(boolean nowVotes, boolean thenVoted, boolean thenVotes) {
            return new Member(id, nowVotes, thenVoted, thenVotes, store, address, priority);
        }

        /** Returns a copy with another storage id. */
        public Member withStore(long newStore) {
            return new Member(id, votes, voted, willVote, newStore, address, priority);
        }

        /** Returns the same member at another address. */
        public Member withAddress(String newAddress) {
            return new Member(id, votes, voted, willVote, store, newAddress, priority);
        }

        /** Returns the same member with another priority. */
        public Member withPriority(int newPriority) {
            return new Member(id, votes, voted, willVote, store, address, newPriority);
        }

        private int roles() {
            return (votes ? VOTES : 0) | (voted ? VOTED : 0) | (willVote ? WILL_VOTE : 0);
        }
    }

    /**
     * Pairs a membership with its place in the log.
     *
     * @param index the index of its entry; 0 for the founding membership
     */
    public record Entry(long index, Membership membership) {
    }

    /** Returns the member {@code id}, or empty if there is none. */
    public Optional<Member> find(int id) {
        for (int i = 0; i < members.size(); i++) { // no stream: the loop thread asks in each cycle of a change
            if (members.get(i).id == id) {
                return Optional.of(members.get(i));
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the same members at another level. Below {@code Levels.FOUNDING} the id of the founding is dropped. A
     * lease, a priority or a version that the level does not allow causes an {@code IllegalArgumentException}.
     */
    public Membership withLevel(int newLevel) {
        return new Membership(newLevel, members, lease, newLevel < Levels.FOUNDING ? NO_FOUNDING : founding, version);
    }

    /** Returns other members with the same level, lease, founding and version. */
    public Membership withMembers(List<Member> newMembers) {
        return new Membership(level, newMembers, lease, founding, version);
    }

    /** Returns a copy with another lease. A lease above zero needs {@code Levels.LEADER_POLICY}. */
    public Membership withLease(Duration newLease) {
        return new Membership(level, members, newLease, founding, version);
    }

    /** Returns a copy with another id of the founding. Any id but {@code NO_FOUNDING} needs {@code Levels.FOUNDING}. */
    public Membership withFounding(long newFounding) {
        return new Membership(level, members, lease, newFounding, version);
    }

    /** Returns a copy with another version. One above 0 needs {@code Levels.VERSIONS}. */
    public Membership withVersion(int newVersion) {
        return new Membership(level, members, lease, founding, newVersion);
    }

    private int format() {
        if (version > 0) {
            return VERSIONED_FORMAT;
        }
        return hasPolicy(members, lease) ? POLICY_FORMAT
            : level <= LAST_LEVEL_OF_FIRST_FORMAT ? FIRST_FORMAT : PLAIN_FORMAT;
    }

    private static int headerBytes(int format) {
        return HEADER_BYTES + (format == VERSIONED_FORMAT ? VERSION_BYTES : 0);
    }

    private static int foundingBytes(int level) {
        return level >= Levels.FOUNDING ? Long.BYTES : 0;
    }

    private static boolean hasPolicy(List<Member> members, Duration lease) {
        return !lease.isZero() || members.stream().anyMatch(member -> member.priority > 0);
    }

    /** Returns the bytes that a log entry or a snapshot header stores. */
    public byte[] encode() {
        final int format = format();
        int length =
            headerBytes(format) + (format >= POLICY_FORMAT ? Integer.BYTES + members.size() : 0) + foundingBytes(level);
        for (final Member member : members) {
            length += FIXED_MEMBER_BYTES + member.address.getBytes(StandardCharsets.UTF_8).length;
        }
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[length]);
        bytes.putByte(0, (byte) format);
        bytes.putByte(1, (byte) level);
        bytes.putShort(2, (short) members.size(), ORDER);
        if (format == VERSIONED_FORMAT) {
            bytes.putShort(HEADER_BYTES, (short) version, ORDER);
            bytes.putShort(HEADER_BYTES + Short.BYTES, (short) version, ORDER);
        }
        int at = headerBytes(format);
        for (final Member member : members) {
            final byte[] address = member.address.getBytes(StandardCharsets.UTF_8);
            bytes.putShort(at, (short) member.id, ORDER);
            bytes.putByte(at + 2, (byte) member.roles());
            bytes.putLong(at + 3, member.store, ORDER);
            bytes.putShort(at + 11, (short) address.length, ORDER);
            bytes.putBytes(at + FIXED_MEMBER_BYTES, address);
            at += FIXED_MEMBER_BYTES + address.length;
        }
        if (format >= POLICY_FORMAT) {
            bytes.putInt(at, (int) lease.toMillis(), ORDER);
            for (int i = 0; i < members.size(); i++) {
                bytes.putByte(at + Integer.BYTES + i, (byte) members.get(i).priority);
            }
        }
        if (level >= Levels.FOUNDING) {
            bytes.putLong(length - Long.BYTES, founding, ORDER);
        }
        return bytes.byteArray();
    }

    /**
     * Reads what {@link #encode} has written.
     *
     * @throws RaftException when a newer program wrote it, or it is damaged
     */
    public static Membership decode(DirectBuffer bytes, int offset, int length) {
        final int format = length < HEADER_BYTES ? 0 : bytes.getByte(offset);
        if (format < FIRST_FORMAT || format > VERSIONED_FORMAT) {
            throw new RaftException("the members of this group are written in version " + format
                + ", this program reads up to version " + VERSIONED_FORMAT
                + ": start the program that the other members run");
        }
        Levels.requireKnown(bytes.getByte(offset + 1) & 0xFF, Levels.newest());
        try {
            return decodeSound(bytes, offset, length);
        } catch (IllegalArgumentException e) {
            throw new RaftException("the members of this group are damaged (" + e.getMessage() + ')', e);
        }
    }

    /**
     * Decodes bytes whose format and level the caller has checked. A wrong length throws {@code RaftException}, and an
     * invalid value {@code IllegalArgumentException}.
     */
    private static Membership decodeSound(DirectBuffer bytes, int offset, int length) {
        final int level = bytes.getByte(offset + 1) & 0xFF;
        final int count = bytes.getShort(offset + 2, ORDER) & 0xFFFF;
        require(count <= MOST_MEMBERS, "members: at most " + MOST_MEMBERS + ", not " + count);
        final List<Member> members = new ArrayList<>();
        final int end = offset + length - foundingBytes(level);
        final int format = bytes.getByte(offset);
        int at = offset + headerBytes(format);
        requireWhole(at <= end);
        final int version = format == VERSIONED_FORMAT ? bytes.getShort(offset + HEADER_BYTES, ORDER) & 0xFFFF : 0;
        final long founding = level >= Levels.FOUNDING ? bytes.getLong(end, ORDER) : NO_FOUNDING;
        for (int i = 0; i < count; i++) {
            requireWhole(end - at >= FIXED_MEMBER_BYTES);
            final int addressLength = bytes.getShort(at + 11, ORDER) & 0xFFFF;
            requireWhole(addressLength <= Math.min(MAX_ADDRESS_BYTES, end - at - FIXED_MEMBER_BYTES));
            final int roles = bytes.getByte(at + 2);
            members.add(new Member(bytes.getShort(at, ORDER) & 0xFFFF, (roles & VOTES) != 0, (roles & VOTED) != 0,
                (roles & WILL_VOTE) != 0, bytes.getLong(at + 3, ORDER),
                bytes.getStringWithoutLengthUtf8(at + FIXED_MEMBER_BYTES, addressLength), 0));
            at += FIXED_MEMBER_BYTES + addressLength;
        }
        if (format < POLICY_FORMAT) {
            requireWhole(at == end);
            return new Membership(level, members, Duration.ZERO, founding, 0);
        }
        requireWhole(at + Integer.BYTES + count == end);
        for (int i = 0; i < count; i++) {
            members.set(i, members.get(i).withPriority(bytes.getByte(at + Integer.BYTES + i) & 0xFF));
        }
        return new Membership(level, members, Duration.ofMillis(bytes.getInt(at, ORDER)), founding, version);
    }

    private static void requireWhole(boolean whole) {
        if (!whole) {
            throw new RaftException("the members of this group are damaged: they do not end where they should");
        }
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }
}
