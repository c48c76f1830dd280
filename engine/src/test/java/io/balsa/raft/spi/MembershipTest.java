package io.balsa.raft.spi;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;

import io.balsa.raft.shared.Foundings;
import io.balsa.raft.spi.Membership.Member;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** How the members of a group lie in the log. */
class MembershipTest {
    private static final Membership MEMBERS = Membership.of(2, List.of(
        new Member(65535, false, true, false, -1, "h\u00f6st:9000", 0),
        new Member(1, true, false, true, 0x0102030405060708L, "10.0.0.1:9000", 0),
        new Member(3, false, false, false, Membership.ANY_STORE, "", 0)));

    /** Groups have stored these bytes: they must be read, and written, for ever. */
    private static final String BYTES = "01020300"
        + "0100" + "05" + "0807060504030201" + "0d00"
        + HexFormat.of().formatHex("10.0.0.1:9000".getBytes(StandardCharsets.UTF_8))
        + "0300" + "00" + "0000000000000000" + "0000"
        + "ffff" + "02" + "ffffffffffffffff" + "0a00" + "68c3b673743a39303030";

    @Test
    @DisplayName("the members are written in the order of their ids, and read again as they were")
    void theMembersAreReadAsTheyWereWritten() {
        assertEquals(BYTES, HexFormat.of().formatHex(MEMBERS.encode()));
        final byte[] somewhere = HexFormat.of().parseHex("ffff" + BYTES + "ff");
        assertEquals(MEMBERS, Membership.decode(new UnsafeBuffer(somewhere), 2, somewhere.length - 3));
        assertEquals(List.of(1, 3, 65535), MEMBERS.members().stream().map(Member::id).toList());
    }

    @Test
    void aVersionHasAFormatOfItsOwnAndSurvivesEveryCopy() {
        final Membership plain = Membership.of(Levels.VERSIONS, MEMBERS.members()).withFounding(7);
        final Membership raised = plain.withVersion(65_535);
        final byte[] bytes = raised.encode();
        assertEquals(2, plain.encode()[0]);
        assertEquals("0409" + "0" + MEMBERS.members().size() + "00ffffffff", HexFormat.of().formatHex(bytes, 0, 8));
        assertEquals(raised, Membership.decode(new UnsafeBuffer(bytes), 0, bytes.length));
        assertEquals(raised, raised.withMembers(raised.members()).withLease(raised.lease()).withFounding(7)
            .withLevel(Levels.VERSIONS));
        assertThrows(IllegalArgumentException.class, () -> raised.withLevel(Levels.VERSIONS - 1));
    }

    @Test
    @DisplayName("bytes that are cut, too many or of a newer version are refused, and the message says what to do")
    void bytesThatAreNotMembersAreRefused() {
        final byte[] bytes = MEMBERS.encode();
        for (int length = 0; length < bytes.length; length++) {
            final int cut = length;
            assertThrows(RaftException.class, () -> Membership.decode(new UnsafeBuffer(bytes), 0, cut));
        }
        final byte[] longer = HexFormat.of().parseHex(BYTES + "00");
        assertThrows(RaftException.class, () -> Membership.decode(new UnsafeBuffer(longer), 0, longer.length));
        bytes[0] = 5;
        final RaftException newer =
            assertThrows(RaftException.class, () -> Membership.decode(new UnsafeBuffer(bytes), 0, bytes.length));
        assertTrue(newer.getMessage().contains("version 5"), newer.getMessage());
        assertTrue(newer.getMessage().contains("start the program"), newer.getMessage());
    }

    @Test
    @DisplayName("levels 3 to 7 are written in version 2, which the programs of level 2 refuse")
    void higherLevelsAreOfTheSecondVersion() {
        for (int level = 3; level < Levels.FOUNDING; level++) {
            final byte[] bytes = MEMBERS.withLevel(level).encode();
            assertEquals("02" + HexFormat.of().toHexDigits((byte) level) + BYTES.substring(4),
                HexFormat.of().formatHex(bytes));
            assertEquals(MEMBERS.withLevel(level), Membership.decode(new UnsafeBuffer(bytes), 0, bytes.length));
        }
    }

    @Test
    @DisplayName("a lease or a priority is written in version 3, and only from level 5 on")
    void aLeaseAndPrioritiesAreOfTheThirdVersion() {
        final Membership members = Membership.of(Levels.LEADER_POLICY, MEMBERS.members().stream()
            .map(member -> member.withPriority(member.id() & 0xFF)).toList()).withLease(Duration.ofMillis(250));
        final byte[] bytes = members.encode();
        assertEquals("0305" + BYTES.substring(4) + "fa000000" + "0103ff", HexFormat.of().formatHex(bytes));
        assertEquals(members, Membership.decode(new UnsafeBuffer(bytes), 0, bytes.length));
        for (int length = 0; length < bytes.length; length++) {
            final int cut = length;
            assertThrows(RaftException.class, () -> Membership.decode(new UnsafeBuffer(bytes), 0, cut));
        }
        assertThrows(IllegalArgumentException.class, () -> members.withLevel(Levels.LEADER_POLICY - 1));
        bytes[bytes.length - 4] = -1;
        assertThrows(RaftException.class, () -> Membership.decode(new UnsafeBuffer(bytes), 0, bytes.length));
    }

    @Test
    @DisplayName("from level 8 on the id of the founding comes last, and every copy keeps it")
    void theFoundingIsKept() {
        final Membership members = MEMBERS.withLevel(Levels.FOUNDING).withFounding(0x1122334455667788L);
        final Membership leased = members.withLease(Duration.ofMillis(250)).withMembers(MEMBERS.members());
        assertEquals("0208" + BYTES.substring(4) + "8877665544332211", HexFormat.of().formatHex(members.encode()));
        assertEquals("0308" + BYTES.substring(4) + "fa000000" + "000000" + "8877665544332211",
            HexFormat.of().formatHex(leased.encode()));
        for (final Membership one : List.of(members, leased)) {
            final UnsafeBuffer bytes = new UnsafeBuffer(one.encode());
            assertEquals(one, Membership.decode(bytes, 0, bytes.capacity()));
            for (int length = 0; length < bytes.capacity(); length++) {
                final int cut = length;
                assertThrows(RaftException.class, () -> Membership.decode(bytes, 0, cut));
            }
        }
        assertThrows(IllegalArgumentException.class, () -> MEMBERS.withFounding(1));
    }

    @Test
    @DisplayName("the numbers of a founding follow from the cluster id as they always have")
    void theNumbersOfAFoundingStay() {
        assertEquals(0x9E37_3344_5566_7788L, Foundings.idOf(1, 0x1122_3344_5566_7788L));
        assertEquals(1, Foundings.idOf(0, 0));
        assertEquals(1_000_000_000_000_000L, Foundings.indexShift(-1));
    }

    @Test
    @DisplayName("a level above the newest is refused in one line")
    void anUnknownLevelIsRefused() {
        final byte[] bytes = MEMBERS.withLevel(Levels.newest() + 1).encode();
        assertEquals("this group is at level " + (Levels.newest() + 1) + ", and this program knows levels up to "
            + Levels.newest() + ": start the program that the other members run; the directory needs no repair",
            assertThrows(RaftException.class, () -> Membership.decode(new UnsafeBuffer(bytes), 0, bytes.length))
                .getMessage());
    }

    @Test
    @DisplayName("an id is named once, and no group has more members than there are rows for")
    void whatCannotBeAGroupIsRefused() {
        final Member one = new Member(1, true, false, false, 0, "", 0);
        assertThrows(IllegalArgumentException.class, () -> Membership.of(2, List.of(one, one)));
        assertThrows(IllegalArgumentException.class, () -> new Member(65536, true, false, false, 0, "", 0));
        assertThrows(IllegalArgumentException.class, () -> new Member(1, true, false, false, 0, "a".repeat(256), 0));
        final List<Member> many =
            IntStream.range(0, 64).mapToObj(id -> new Member(id, true, false, false, 0, "", 0)).toList();
        assertEquals(63, Membership.of(2, many.subList(1, 64)).members().size());
        assertThrows(IllegalArgumentException.class, () -> Membership.of(2, many));
        assertArrayEquals(new byte[] {1, 1, 0, 0}, Membership.of(1, List.of()).encode());
    }

    @Test
    void anAddressLongerThanAnyIsDamageToo() {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[4 + 13 + 256]);
        bytes.putByte(0, (byte) 1);
        bytes.putByte(1, (byte) 2);
        bytes.putShort(2, (short) 1, ByteOrder.LITTLE_ENDIAN);
        bytes.putShort(15, (short) 256, ByteOrder.LITTLE_ENDIAN);
        assertThrows(RaftException.class, () -> Membership.decode(bytes, 0, bytes.capacity()));
    }
}
