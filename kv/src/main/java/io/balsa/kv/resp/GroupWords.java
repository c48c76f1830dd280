package io.balsa.kv.resp;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;

import io.balsa.admin.ChangeWords;
import io.balsa.raft.Change;

/** The requests about a group's members and its leader as words, in both directions. */
public final class GroupWords {
    private static final String MEMBER = "BALSA.MEMBER";
    private static final String LEADER = "BALSA.LEADER";
    private static final ChangeWords CHANGES = new ChangeWords(MEMBER, address -> HostPort.parse(address).port());

    private GroupWords() {
    }

    /** Asks who the members are. */
    public static List<byte[]> list() {
        return words(MEMBER, "LIST");
    }

    /** Asks for other members. */
    public static List<byte[]> of(Change change) {
        return words(CHANGES.write(change).toArray());
    }

    /** Asks for another leader. */
    public static List<byte[]> moveLeader(OptionalInt to) {
        return to.isPresent() ? words(LEADER, "MOVE", to.getAsInt()) : words(LEADER, "MOVE");
    }

    private static List<byte[]> words(Object... words) {
        return Stream.of(words).map(word -> word.toString().getBytes(StandardCharsets.UTF_8)).toList();
    }

    /**
     * Reads {@code BALSA.MEMBER ...}.
     *
     * @throws IllegalArgumentException when it is none
     */
    static Request.OfGroup member(List<byte[]> request) {
        return CHANGES.read(texts(request)).<Request.OfGroup>map(Request.OfGroup.Alter::new)
            .orElseGet(Request.OfGroup.Members::new);
    }

    /**
     * Reads {@code BALSA.LEADER ...}.
     *
     * @throws IllegalArgumentException when it is none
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
