package io.balsa.raft;

import java.util.HexFormat;
import java.util.List;

import io.balsa.raft.wire.ForwardRunDecoder;
import io.balsa.raft.wire.ForwardRunEncoder;
import io.balsa.raft.wire.LeaderCountDecoder;
import io.balsa.raft.wire.LeaderCountEncoder;
import io.balsa.raft.wire.MessageHeaderDecoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes the messages of members and hosts that commit 5df88623 has beyond {@link LevelFiveMessages}.
 * {@code .ci/formats} compiles this class against that commit as well, so it uses what both have.
 */
final class LevelEightMessages {
    private static final byte[] ENTRIES = {0x11, 0x22, 0x33};

    private LevelEightMessages() {
    }

    /** Returns name, bytes and fields of each message, in a line each. */
    static List<String> written() {
        final ForwardRunEncoder run =
            new ForwardRunEncoder().wrapAndApplyHeader(new UnsafeBuffer(new byte[256]), 0, new MessageHeaderEncoder());
        SentMessages.address(run.envelope());
        run.putEntries(ENTRIES, 0, ENTRIES.length);

        final LeaderCountEncoder count =
            new LeaderCountEncoder().wrapAndApplyHeader(new UnsafeBuffer(new byte[256]), 0, new MessageHeaderEncoder());
        count.groups(101).surplus(102).unheard((short) 1).envelope().from(4).to(5);
        return List.of(line("forward-run", run.buffer(), run.limit()),
            line("leader-count", count.buffer(), count.limit()));
    }

    static String line(String name, DirectBuffer frame, int length) {
        return name + " " + HexFormat.of().formatHex(frame.byteArray(), 0, length) + " " + read(frame);
    }

    /** Returns all fields of a message of any level by their names. */
    static String read(DirectBuffer message) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        final Object fields = switch (header.templateId()) {
            case ForwardRunDecoder.TEMPLATE_ID -> new ForwardRunDecoder().wrapAndApplyHeader(message, 0, header);
            case LeaderCountDecoder.TEMPLATE_ID -> new LeaderCountDecoder().wrapAndApplyHeader(message, 0, header);
            default -> LevelFiveMessages.read(message);
        };
        return fields.toString();
    }
}
