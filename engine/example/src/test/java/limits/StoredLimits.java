package limits;

import static limits.Command.Operation.CLOSE;
import static limits.Command.Operation.GRANT;
import static limits.Command.Operation.SPEND;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

import org.agrona.concurrent.UnsafeBuffer;

/** Writes what a member of {@link Limits} stores: commands with their replies, then a snapshot with its hash. */
final class StoredLimits {
    static final int MAX_ACCOUNTS = 3;

    private StoredLimits() {
    }

    static List<String> written() throws IOException {
        final HexFormat hex = HexFormat.of();
        final Limits limits = new Limits(MAX_ACCOUNTS);
        final List<String> lines = new ArrayList<>();
        for (final byte[] command : List.of(Command.encode(GRANT, 7, 500), Command.encode(SPEND, 7, 200),
            Command.encode(SPEND, 7, 301), Command.encode(SPEND, 8, 1), Command.encode(GRANT, -1, Long.MAX_VALUE),
            Command.encode(GRANT, -1, 1), Command.encode(GRANT, 8, 1), Command.encode(GRANT, 9, 1),
            Command.encode(CLOSE, 8, 0), Command.encode(GRANT, 9, 0), Command.encode(GRANT, 9, -1))) {
            final Reply reply = limits.apply(1, 1, new UnsafeBuffer(command), 0, command.length);
            lines.add("command " + hex.formatHex(command) + " " + hex.formatHex(Reply.CODEC.encode(reply)));
        }
        final ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        limits.freeze().orElseThrow().writeTo(snapshot);
        lines.add("snapshot " + hex.formatHex(snapshot.toByteArray()) + " " + limits.stateHash());
        return lines;
    }
}
