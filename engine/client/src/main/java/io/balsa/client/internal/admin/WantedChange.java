package io.balsa.client.internal.admin;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.balsa.client.internal.message.MalformedException;
import io.balsa.client.internal.message.MessageReader;
import io.balsa.client.wire.MessageHeaderDecoder;
import io.balsa.client.wire.MessageHeaderEncoder;
import io.balsa.client.wire.WantedChangeDecoder;
import io.balsa.client.wire.WantedChangeEncoder;
import io.balsa.raft.Change;
import io.balsa.raft.shared.Bounds;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import org.agrona.ExpandableArrayBuffer;

/** Names what a client wants of the membership. The constructors refuse what no membership can hold. */
public sealed interface WantedChange {
    /** Wants other members. */
    record OfMembers(Change change) implements WantedChange {
    }

    /** Wants another lease. */
    record OfLease(Duration length) implements WantedChange {
        public OfLease {
            length = Membership.of(Levels.LEADER_POLICY, List.of()).withLease(length).lease();
        }
    }

    /** Wants other priorities. */
    record OfPriorities(Map<Integer, Integer> priorities) implements WantedChange {
        public OfPriorities {
            priorities = new TreeMap<>(priorities);
            final Membership unused = Membership.of(Levels.LEADER_POLICY,
                priorities.entrySet().stream()
                    .map(one -> new Membership.Member(one.getKey(), true, false, false, Membership.ANY_STORE, "",
                        one.getValue()))
                    .toList());
        }
    }

    /** Wants a later version of the state machine's rules. */
    record OfVersion(int version) implements WantedChange {
        public OfVersion {
            if (version < 1 || version > Character.MAX_VALUE) {
                throw new IllegalArgumentException("version: 1 to 65535, not " + version);
            }
        }
    }

    /** Returns the message. */
    default byte[] encode() {
        final WantedChangeEncoder out =
            new WantedChangeEncoder().wrapAndApplyHeader(new ExpandableArrayBuffer(), 0, new MessageHeaderEncoder());
        return switch (this) {
            case OfMembers(Change.Add(int id, String address)) -> finish(out.member(id), 0, address, Map.of());
            case OfMembers(Change.AddLearner(int id, String address)) -> finish(out.member(id), 1, address, Map.of());
            case OfMembers(Change.Replace(int leaving, int id, String address)) ->
                finish(out.member(id).leaving(leaving), 2, address, Map.of());
            case OfMembers(Change.Remove(int id)) -> finish(out.member(id), 3, "", Map.of());
            case OfMembers(Change.Move(int id, String address)) -> finish(out.member(id), 4, address, Map.of());
            case OfMembers(Change.Cancel()) -> finish(out, 5, "", Map.of());
            case OfMembers(Change.Upgrade()) -> finish(out, 6, "", Map.of());
            case OfLease(Duration length) -> finish(out.leaseMs((int) length.toMillis()), 7, "", Map.of());
            case OfPriorities(Map<Integer, Integer> priorities) -> finish(out, 8, "", priorities);
            case OfVersion(int version) -> finish(out.member(version), 9, "", Map.of());
        };
    }

    private static byte[] finish(WantedChangeEncoder out, int kind, String address, Map<Integer, Integer> priorities) {
        if (!Bounds.isAddress(address)) {
            throw new IllegalArgumentException("address: at most 255 bytes, as host:port");
        }
        final byte[] text = Fields.utf8(address);
        final ByteBuffer pairs = ByteBuffer.allocate(priorities.size() * 2 * Integer.BYTES).order(LITTLE_ENDIAN);
        priorities.forEach((id, priority) -> pairs.putInt(id).putInt(priority));
        out.kind((short) kind).putAddress(text, 0, text.length).putPriorities(pairs.array(), 0, pairs.position());
        return Fields.finish(out.buffer(), out.limit());
    }

    /** Reads a message, or throws {@link MalformedException} or {@link IllegalArgumentException}. */
    static WantedChange decode(byte[] bytes) {
        final MessageReader in =
            new MessageReader(bytes, WantedChangeDecoder.TEMPLATE_ID, WantedChangeDecoder.BLOCK_LENGTH);
        final WantedChangeDecoder fields =
            new WantedChangeDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder());
        final String address = in.text(Fields.MAX_TEXT);
        return switch (fields.kind()) {
            case 0 -> new OfMembers(Change.add(fields.member(), address));
            case 1 -> new OfMembers(Change.addLearner(fields.member(), address));
            case 2 -> new OfMembers(Change.replace(fields.leaving(), fields.member(), address));
            case 3 -> new OfMembers(Change.remove(fields.member()));
            case 4 -> new OfMembers(Change.move(fields.member(), address));
            case 5 -> new OfMembers(Change.cancel());
            case 6 -> new OfMembers(Change.upgrade());
            case 7 -> new OfLease(Duration.ofMillis(fields.leaseMs()));
            case 8 -> new OfPriorities(priorities(ByteBuffer.wrap(in.data()).order(LITTLE_ENDIAN)));
            case 9 -> new OfVersion(fields.member());
            default -> throw new MalformedException("kind of change");
        };
    }

    private static Map<Integer, Integer> priorities(ByteBuffer pairs) {
        MessageReader.require(pairs.limit() % (2 * Integer.BYTES) == 0
            && pairs.limit() <= Membership.MOST_MEMBERS * 2 * Integer.BYTES, "priorities");
        final Map<Integer, Integer> priorities = new TreeMap<>();
        while (pairs.hasRemaining()) {
            priorities.put(pairs.getInt(), pairs.getInt());
        }
        return priorities;
    }
}
