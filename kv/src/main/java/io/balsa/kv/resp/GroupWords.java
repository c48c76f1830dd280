package io.balsa.kv.resp;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

import io.balsa.admin.ChangeWords;
import io.balsa.raft.Change;

/** Writes and parses the words of {@code BALSA.MEMBER} and {@code BALSA.LEADER}, the requests about a group. */
public final class GroupWords {
    private static final String MEMBER = "BALSA.MEMBER";
    private static final String LEADER = "BALSA.LEADER";
    private static final ChangeWords CHANGES = new ChangeWords(MEMBER, address -> HostPort.parse(address).port());

    private GroupWords() {
    }

    /** Returns the request {@code BALSA.MEMBER LIST}, which asks for the members. */
    public static List<byte[]> list() {
        return words(MEMBER, "LIST");
    }

    /** Returns the {@code BALSA.MEMBER} request that makes {@code change}. */
    public static List<byte[]> of(Change change) {
        return words(CHANGES.write(change).toArray());
    }

    /** Returns the request that hands the leadership to member {@code to}, or to any other if {@code to} is empty. */
    public static List<byte[]> moveLeader(OptionalInt to) {
        return to.isPresent() ? words(LEADER, "MOVE", to.getAsInt()) : words(LEADER, "MOVE");
    }

    private static List<byte[]> words(Object... words) {
        return Stream.of(words).map(word -> word.toString().getBytes(StandardCharsets.UTF_8)).toList();
    }

    /**
     * Parses {@code BALSA.MEMBER ...}, name first, into {@code Members} for LIST and otherwise into {@code Alter}.
     *
     * @throws IllegalArgumentException when the request is malformed
     */
    static Request.OfGroup member(List<byte[]> request) {
        return CHANGES.read(texts(request)).<Request.OfGroup>map(Request.OfGroup.Alter::new)
            .orElseGet(Request.OfGroup.Members::new);
    }

    /**
     * Parses {@code BALSA.LEADER MOVE [id]}, name first.
     *
     * @throws IllegalArgumentException when the request is malformed
     */
    static Request.OfGroup leader(List<byte[]> request) {
        final List<String> words = texts(request);
        if (words.size() < 2 || words.size() > 3 || !words.get(1).equalsIgnoreCase("MOVE")) {
            throw new IllegalArgumentException(LEADER + " takes MOVE [id]");
        }
        return new Request.OfGroup.MoveLeader(words.size() == 3 ? OptionalInt.of(ChangeWords.id(words.get(2)))
            : OptionalInt.empty());
    }

    private static List<String> texts(List<byte[]> words) {
        final List<String> texts = new ArrayList<>();
        words.forEach(word -> texts.add(new String(word, StandardCharsets.UTF_8)));
        return texts;
    }
}
