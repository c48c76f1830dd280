package io.balsa.raft.testkit.internal.page;

import static io.balsa.raft.testkit.internal.page.Recording.NONE;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.balsa.raft.testkit.internal.page.Recording.Message;
import io.balsa.raft.testkit.internal.page.Recording.Note;
import io.balsa.raft.testkit.page.RunPage;
import org.jspecify.annotations.NullMarked;

/**
 * Turns a golden play into a page. A golden play is a test transcript of commands to a group, each followed by the
 * effects that the real core produced. Each command is one step of the page, and the comments are its narration.
 */
@NullMarked
public final class GoldenPlay {
    private static final Pattern GROUP = Pattern.compile("^group ([1-9]\\d?)\\b(.*)", Pattern.MULTILINE);
    private static final Pattern EFFECT = Pattern.compile(" +(s\\d+)(?: -> (s\\d+))?: (.*)");
    private static final Set<String> SETUP = Set.of("log", "term", "compacted");

    private record UnderWay(int from, int to, int message) {
    }

    private final List<String> names;
    private final List<PlayServer> servers;
    private final Recording recording;
    private final List<UnderWay> underWay = new ArrayList<>();
    private final List<String> narration = new ArrayList<>();
    private int step;

    private GoldenPlay(int size, int founders) {
        names = IntStream.rangeClosed(1, size).mapToObj(id -> "s" + id).toList();
        servers = IntStream.rangeClosed(1, size).mapToObj(id -> new PlayServer(id, id <= founders)).toList();
        recording = new Recording(names, Recording.Unit.STEPS, Integer.MAX_VALUE);
    }

    /**
     * Returns the page of a play.
     *
     * @throws IllegalArgumentException when a line cannot be read or contradicts the lines before; it names the line
     */
    public static RunPage pageOf(String title, String text) {
        final Matcher group = GROUP.matcher(text);
        if (!group.find()) {
            throw new IllegalArgumentException("a play needs a line such as 'group 3'");
        }
        final int size = Integer.parseInt(group.group(1));
        final GoldenPlay play = new GoldenPlay(size, group.group(2).contains("founded-by-3") ? 3 : size);
        final List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            try {
                play.read(lines.get(i));
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw new IllegalArgumentException("line " + (i + 1) + ", '" + lines.get(i).strip() + "': "
                    + (e instanceof IllegalArgumentException ? e.getMessage() : "a word is missing or out of range"),
                    e);
            }
        }
        play.narrate();
        play.recordStates();
        return play.recording.page(title, text);
    }

    private void read(String line) {
        final Matcher effect = EFFECT.matcher(line);
        if (effect.matches()) {
            final int server = position(effect.group(1));
            if (effect.group(2) == null) {
                servers.get(server).apply(effect.group(3));
                recording.note(step, server, Note.DETAIL, effect.group(3));
            } else {
                send(server, position(effect.group(2)), effect.group(3));
            }
            return;
        }
        final String[] parts = line.split("#", 2);
        if (parts.length == 2) {
            narration.add(parts[1].strip());
        }
        if (line.startsWith("group ")) {
            narrate();
        } else if (!parts[0].isBlank()) {
            obey(List.of(parts[0].strip().split("[ ,]+")));
        }
    }

    private void obey(List<String> words) {
        final String verb = words.get(1);
        if (!SETUP.contains(verb)) {
            recordStates();
            step++;
        }
        narrate();
        final List<Integer> actors = named(words.getFirst());
        if (Set.of("->", "+>", "-x").contains(verb)) {
            words.stream().skip(2).flatMap(name -> named(name).stream())
                .forEach(to -> end(message -> message.to == to && actors.contains(message.from), verb));
            return;
        }
        final String command = String.join(" ", words.subList(1, words.size()));
        final boolean restarts = verb.startsWith("restart");
        for (final int actor : actors) {
            servers.get(actor).obey(verb, PlayServer.numbers(command));
            if (restarts) {
                recording.note(step, actor, Note.FAULT, "crashes and restarts");
                end(message -> message.from == actor || message.to == actor, "-x");
            } else if (!SETUP.contains(verb) && !verb.startsWith("show")) {
                recording.note(step, actor, Note.ACTION, command + (verb.startsWith("wait") ? " ms" : ""));
            }
        }
    }

    private void send(int from, int to, String text) {
        final Message kind = switch (text.split(",", 2)[0]) {
            case "request vote", "request pre-vote" -> Message.ASK_VOTE;
            case "vote granted", "pre-vote granted" -> Message.GRANT;
            case "vote denied", "pre-vote denied" -> Message.DENY;
            case "append" -> Message.APPEND;
            case "success" -> Message.ACCEPT;
            case "refusal" -> Message.REJECT;
            case "snapshot", "snapshot answer" -> Message.SNAPSHOT;
            default -> Message.OTHER;
        };
        final int term = PlayServer.numbers(text).stream().findFirst().orElse(0);
        underWay.add(new UnderWay(from, to, recording.send(step, from, to, kind, term, text)));
    }

    private void end(Predicate<UnderWay> chosen, String arrow) {
        underWay.stream().filter(chosen).forEach(one -> recording.end(step, one.to, one.message, !arrow.equals("-x")));
        if (!arrow.equals("+>")) {
            underWay.removeIf(chosen);
        }
    }

    private void narrate() {
        if (!narration.isEmpty()) {
            recording.note(step, NONE, Note.STORY, String.join(" ", narration));
            narration.clear();
        }
    }

    private void recordStates() {
        for (int server = 0; server < servers.size(); server++) {
            recording.state(step, server, servers.get(server).state(recording));
        }
    }

    private List<Integer> named(String name) {
        return name.equals("all") ? IntStream.range(0, names.size()).boxed().toList() : List.of(position(name));
    }

    private int position(String name) {
        if (!names.contains(name)) {
            throw new IllegalArgumentException("there is no server '" + name + "'");
        }
        return names.indexOf(name);
    }
}
