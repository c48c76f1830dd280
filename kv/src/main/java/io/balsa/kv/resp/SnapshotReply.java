package io.balsa.kv.resp;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.kv.data.KvReply;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Holds the answer to {@code BALSA.SNAPSHOT}, which is sent as an array of alternating names and values.
 *
 * @param snapshot the description of the node's newest snapshot, once the requested one was taken
 * @param clusterId the id of the node's group
 * @param members the ids of the node and its peers at the time of the answer
 * @param configuration the membership that was saved with the snapshot; empty if it was saved without one
 */
public record SnapshotReply(Snapshot snapshot, long clusterId, SortedSet<Integer> members,
                            Optional<Membership.Entry> configuration) {
    /** Returns this answer as it is sent. The hashes, the cluster id and the encoded membership are in hex. */
    public KvReply words() {
        final List<byte[]> words = new ArrayList<>();
        add(words, "index", Long.toString(snapshot.index()));
        add(words, "term", Long.toString(snapshot.term()));
        add(words, "bytes", Long.toString(snapshot.length()));
        add(words, "stateHash", Long.toHexString(snapshot.stateHash()));
        add(words, "contentHash", Long.toHexString(snapshot.contentHash()));
        add(words, "clusterId", Long.toHexString(clusterId));
        add(words, "members", members.stream().map(String::valueOf).collect(Collectors.joining(",")));
        configuration.ifPresent(entry -> {
            add(words, "configurationIndex", Long.toString(entry.index()));
            add(words, "configuration", HexFormat.of().formatHex(entry.membership().encode()));
        });
        return new KvReply.Values(words);
    }

    private static void add(List<byte[]> words, String name, String value) {
        words.add(name.getBytes(StandardCharsets.US_ASCII));
        words.add(value.getBytes(StandardCharsets.US_ASCII));
    }

    /**
     * Parses the array that {@link #words} makes, and ignores unknown names.
     *
     * @throws IllegalArgumentException when a value is missing or malformed
     */
    public static SnapshotReply of(List<byte[]> words) {
        final Map<String, String> values = new HashMap<>();
        for (int i = 0; i + 1 < words.size(); i += 2) {
            values.put(text(words.get(i)), text(words.get(i + 1)));
        }
        final Snapshot snapshot = new Snapshot(Long.parseLong(value(values, "index")),
            Long.parseLong(value(values, "term")), hexadecimal(values, "stateHash"),
            hexadecimal(values, "contentHash"), Long.parseLong(value(values, "bytes")));
        return new SnapshotReply(snapshot, hexadecimal(values, "clusterId"),
            Stream.of(value(values, "members").split(",")).map(Integer::valueOf)
                .collect(Collectors.toCollection(TreeSet::new)),
            values.containsKey("configuration") ? Optional.of(configuration(values)) : Optional.empty());
    }

    private static Membership.Entry configuration(Map<String, String> values) {
        final byte[] bytes = HexFormat.of().parseHex(value(values, "configuration"));
        return new Membership.Entry(Long.parseLong(value(values, "configurationIndex")),
            Membership.decode(new UnsafeBuffer(bytes), 0, bytes.length));
    }

    private static long hexadecimal(Map<String, String> values, String name) {
        return Long.parseUnsignedLong(value(values, name), 16);
    }

    /** Returns the value of {@code name}, or throws {@code IllegalArgumentException} if it is missing. */
    private static String value(Map<String, String> values, String name) {
        final String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("no " + name);
        }
        return value;
    }

    /** Decodes {@code word} as ASCII; null gives the empty string. */
    private static String text(byte[] word) {
        return word == null ? "" : new String(word, StandardCharsets.US_ASCII);
    }
}
