package io.balsa.kv.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.command.PlainKeyspace;
import io.balsa.kv.command.RandomWords;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.script.Scripts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the help of each command against the code that parses and runs it. */
final class CommandHelpTest {
    private static final List<CommandHelp> ALL = CommandHelp.all();
    /** The requests that only nodes and Balsa's own clients send, and those that are always refused. */
    private static final Set<String> WITHOUT_HELP = Set.of("BALSA.RANGE", "BALSA.TYPEDRANGE", "BALSA.PACKED",
        "BALSA.READINDEX", "BALSA.SHARED", "BALSA.KEY", "BALSA.AS", "BALSA.USERS", "BALSA.CLUSTER", "BALSA.NODES",
        "BALSA.MEMBER", "BALSA.LEADER", "BALSA.SNAPSHOT", "BALSA.FETCH", "BALSA.PATTERNS", "CLUSTER", "LASTSAVE");
    /** Matches the errors for options that exclude or need each other, which one line of syntax does not show. */
    private static final Pattern CONFLICT = Pattern.compile("not compatible|in combination with|single increment"
        + "|without the special ~");
    /** What the key {@code k} holds for the commands of a group; some read their options only if it is there. */
    private static final Map<String, String> KEY_OF_GROUP = Map.of("hash", "HSET k 1 1", "list", "RPUSH k 1 1", "set",
        "SADD k 1", "sorted-set", "ZADD k 1 1", "stream", "XADD k 0-1 1 1");
    private static final String UNKNOWN = "NO-SUCH-WORD";
    private static final Scripts SCRIPTS = new Scripts();

    @Test
    void eachCommandHasItsHelpOnce() {
        final Set<String> commands = new TreeSet<>(RequestParser.rows());
        commands.addAll(List.of("BALSA.IF", "BALSA.DO")); // these wrap another command, and have no row
        CommandTable.all().stream().map(CommandSpec::name).forEach(commands::add);
        commands.removeAll(WITHOUT_HELP);
        assertEquals(List.copyOf(commands), ALL.stream().map(CommandHelpTest::name).filter(name -> name.size() == 1)
            .map(List::getFirst).sorted().toList(), "give each command two lines in CommandHelp");
        assertEquals(List.of(),
            ALL.stream().map(CommandHelp::summary).filter(summary -> !summary.matches("[A-Z][a-z]+ [ -~]+\\."))
                .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ACL", "CLIENT", "COMMAND", "LATENCY", "PUBSUB", "SENTINEL"})
    void eachSubcommandThatAnErrorNamesHasItsHelp(String command) {
        final String known = error("server", List.of(command, UNKNOWN)).split("Known are ", 2)[1];
        final List<List<String>> names = ALL.stream().map(CommandHelpTest::name).toList();
        assertEquals(List.of(), Pattern.compile("[A-Z-]+").matcher(known).results().map(MatchResult::group)
            .filter(subcommand -> !names.contains(List.of(command, subcommand))).toList());
    }

    @Test
    void theStoreTakesEachFormThatTheSyntaxShows() {
        final List<String> faults = new ArrayList<>();
        for (final CommandHelp help : runnable()) {
            final Set<String> unused = keywords(help.arguments());
            for (final List<String> form : forms(help)) {
                final String error = error(help.group(), form);
                if (error.isEmpty()) {
                    form.forEach(unused::remove);
                } else if (!CONFLICT.matcher(error).find()) {
                    faults.add(form + ": " + error);
                }
            }
            unused.forEach(keyword -> faults.add(help.name() + " never takes " + keyword));
        }
        assertEquals(List.of(), faults);
    }

    /** Appends the keywords of all other commands to a command's shortest form, with up to two values. */
    @Test
    @Tag("slow")
    void theSyntaxShowsEachOptionThatTheStoreTakes() {
        final Set<String> all = keywords(ALL.stream().flatMap(help -> help.arguments().stream()).toList());
        all.removeIf(keyword -> !Character.isLetter(keyword.charAt(0)));
        final List<String> faults = new ArrayList<>();
        for (final CommandHelp help : runnable()) {
            final Set<String> shown = keywords(help.arguments());
            ALL.stream().filter(other -> other.name().startsWith(help.name() + "|"))
                .forEach(subcommand -> shown.add(name(subcommand).getLast()));
            final List<String> shortest = forms(help).getFirst();
            for (int values = 0; values <= 2; values++) {
                final List<String> tail = Collections.nCopies(values, "1");
                if (!takes(help, shortest, UNKNOWN, tail)) {
                    all.stream().filter(keyword -> !shown.contains(keyword) && takes(help, shortest, keyword, tail))
                        .forEach(keyword -> faults.add(help.name() + " also takes " + keyword));
                }
            }
        }
        assertEquals(List.of(), faults);
    }

    @Test
    void theWholeReplyIsBuiltOnceAndFarBelowTheLimit() {
        final KvReply docs = ((Request.Immediate) parse(List.of("COMMAND", "DOCS"))).reply();
        assertTrue(docs.keptBytes() < Limits.REPLY_BYTES / 32, () -> docs.keptBytes() + " bytes");
        assertSame(docs, ((Request.Immediate) parse(List.of("command", "docs"))).reply());
    }

    @ParameterizedTest
    @ValueSource(strings = {"key [NX", "key NX]", "(a|b]", "a|b"})
    void unmatchedBracketsAreRefused(String notation) {
        assertThrows(IllegalArgumentException.class, () -> Syntax.parse(notation));
    }

    /** Returns the help of all but the commands that need a subcommand. */
    private static List<CommandHelp> runnable() {
        return ALL.stream().filter(help -> help.name().equals("command")
            || ALL.stream().noneMatch(other -> other.name().startsWith(help.name() + "|"))).toList();
    }

    private static List<String> name(CommandHelp help) {
        return List.of(help.name().toUpperCase(Locale.ROOT).split("\\|"));
    }

    private static Set<String> keywords(List<Syntax> arguments) {
        final Set<String> keywords = new TreeSet<>();
        for (final Syntax argument : arguments) {
            keywords.addAll(
                argument.kind() == Syntax.Kind.KEYWORD ? Set.of(argument.word()) : keywords(argument.parts()));
        }
        return keywords;
    }

    /** Returns each request that the syntax allows, with all repeated parts once or all twice; the shortest first. */
    private static List<List<String>> forms(CommandHelp help) {
        return Stream.of(1, 2).flatMap(times -> sequences(help.arguments(), times).stream()
            .map(form -> joined(name(help), form.stream().map(word -> sample(word, form, times)).toList())))
            .distinct().toList();
    }

    private static List<List<String>> sequences(List<Syntax> parts, int times) {
        List<List<String>> forms = List.of(List.of());
        for (final Syntax part : parts) {
            final List<List<String>> tails = choices(part, times);
            forms = forms.stream().flatMap(head -> tails.stream().map(tail -> joined(head, tail))).toList();
        }
        return forms;
    }

    private static List<List<String>> choices(Syntax part, int times) {
        final List<List<String>> once = switch (part.kind()) {
            case VALUE, KEYWORD -> List.of(List.of(part.word()));
            case CHOICE -> part.parts().stream().flatMap(choice -> choices(choice, times).stream()).toList();
            case SEQUENCE -> sequences(part.parts(), times);
        };
        return joined(part.isOptional() ? List.of(List.of()) : List.of(),
            once.stream().map(form -> part.repeats() && times == 2 ? joined(form, form) : form).toList());
    }

    /** Returns a valid value for the argument that {@code word} names, or a keyword as it is. */
    private static String sample(String word, List<String> form, int times) {
        return switch (word) {
            case "key" -> "k";
            case "target" -> "t";
            case "key-count" -> form.contains("key") ? Integer.toString(times) : "0";
            case "first", "last" -> form.contains("BYLEX") ? "(1" : "1";
            case "low-name", "high-name" -> "(1";
            case "mymaster" -> word;
            case "lua" -> "return";
            case "command" -> form.contains("argument") ? "DEL" : "DBSIZE";
            case "dump" -> new String(((KvReply.Bulk) keyspace("string").run("DUMP k")).value(),
                ISO_8859_1);
            default -> Character.isLowerCase(word.charAt(0)) ? "1" : word;
        };
    }

    private static boolean takes(CommandHelp help, List<String> form, String keyword, List<String> values) {
        return error(help.group(), joined(form, joined(List.of(keyword), values))).isEmpty();
    }

    /** Parses a request, runs it if it is about keys or scripts, and returns its error or the empty string. */
    private static String error(String group, List<String> words) {
        final String name = words.getFirst();
        final KvReply reply;
        if (parse(words) instanceof Request.Immediate(KvReply answer)) {
            reply = answer;
        } else if (group.equals("scripting")) {
            reply = SCRIPTS.execute(RandomWords.bytes(words), called -> KvReply.Ok.OK);
        } else if (CommandTable.find(name) != null && CommandTable.find(name).takes(words.size())) {
            reply = (name.startsWith("RESTORE") ? new PlainKeyspace() : keyspace(group)).run(words);
        } else {
            reply = KvReply.Ok.OK;
        }
        // These two errors follow a successful parse.
        return reply instanceof KvReply.Failure failure && !failure.line().matches("(NOSCRIPT|NOTBUSY) .*")
            ? failure.line() : "";
    }

    private static Request parse(List<String> words) {
        return RequestParser.parse(new RequestReader.RawRequest(RandomWords.bytes(words), null, 0, 0));
    }

    private static PlainKeyspace keyspace(String group) {
        final PlainKeyspace keys = new PlainKeyspace();
        assertFalse(keys.run(KEY_OF_GROUP.getOrDefault(group, "SET k 1")) instanceof KvReply.Failure);
        return keys;
    }

    private static <T> List<T> joined(List<T> head, List<T> tail) {
        return Stream.concat(head.stream(), tail.stream()).toList();
    }
}
