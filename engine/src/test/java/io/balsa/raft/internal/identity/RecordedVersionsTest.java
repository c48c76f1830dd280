package io.balsa.raft.internal.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalInt;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.status.VersionHistory;
import io.balsa.raft.internal.status.VersionRange;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.wire.HelloDecoder;
import io.balsa.raft.wire.HelloEncoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Reads and writes the bytes in which release 1.4.0 stores and sends versions. They must never change. */
class RecordedVersionsTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String MEMBERS = "0500" + "01" + "1817161514131211" + "0300" + "683a31" + "fa000000" + "06"
        + "2827262524232221";
    private static final String MEMBERSHIP = "04090100" + "0301" + "0301" + MEMBERS;
    private static final String RAISE = "04090100" + "0301" + "0201" + MEMBERS;
    private static final String HANDSHAKE =
        "72000100bd020300010000000000000000000000000000000000000000000000040005000000090000000000000000000000"
            + "0000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000000"
            + "000000000000000000090000000000000000000000000100610300683a3104000000040005000300683a33";
    /** Two founders, and then the claim. */
    private static final String TAIL = "0200" + "0400" + "0500" + "0101" + "0501" + "0301" + "0201" + "0401";

    private final Membership raised = new Membership(9,
        List.of(new Membership.Member(5, true, false, false, 0x1112_1314_1516_1718L, "h:1", 6)),
        Duration.ofMillis(250), 0x2122_2324_2526_2728L, 0x103);
    private final PeerVersions.Claim claim =
        new PeerVersions.Claim(new VersionRange(0x101, 0x105), 0x103, 0x102, 0x104);

    @Test
    void aMembershipAndItsRaiseKeepTheirBytes() {
        assertEquals(MEMBERSHIP, HEX.formatHex(raised.encode()));
        assertEquals(RAISE, HEX.formatHex(VersionHistory.entryOf(raised.withVersion(0x102), raised)));

        final UnsafeBuffer entry = new UnsafeBuffer(HEX.parseHex(RAISE));
        assertEquals(raised, Membership.decode(entry, 0, entry.capacity()));
        final VersionHistory history = new VersionHistory();
        history.onRecovered(9, entry, 0, entry.capacity());
        history.endRecovery(7, raised.version());
        history.onCommit(9, new Configurations(9, new Members(raised)));
        assertEquals(List.of(OptionalInt.of(0x102), OptionalInt.of(0x103)), List.of(history.at(8), history.at(9)));
    }

    @Test
    void aHandshakeKeepsItsTail() {
        final byte[] written = new byte[256];
        final HelloEncoder hello =
            new HelloEncoder().wrapAndApplyHeader(new UnsafeBuffer(written), 0, new MessageHeaderEncoder());
        hello.envelope().clusterId(1).from(4).to(5)
            .reserved(FoundingFence.STATES_FOUNDERS | PeerVersions.STATES_VERSIONS);
        hello.speaks((short) 9).advertised("a").at("h:1").putVoters(new byte[] {4, 0, 5, 0}, 0, 4).leaderAt("h:3");
        List.of(2, 4, 5).forEach(value -> FoundingFence.appendShort(hello, value));
        claim.appendTo(hello);
        final int recordedBlockEnd = MessageHeaderEncoder.ENCODED_LENGTH + HelloEncoder.foundingEncodingOffset();
        assertEquals(HANDSHAKE.substring(2 * recordedBlockEnd) + TAIL,
            HEX.formatHex(written, MessageHeaderEncoder.ENCODED_LENGTH + HelloEncoder.BLOCK_LENGTH, hello.limit()));

        final UnsafeBuffer frame = new UnsafeBuffer(HEX.parseHex(HANDSHAKE + TAIL));
        assertEquals(claim, PeerVersions.claimOf(
            new HelloDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder()), frame.capacity()));
    }
}
