package io.balsa.manual;

import static io.balsa.manual.Reflection.call;
import static io.balsa.manual.Reflection.type;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.harness.Launch;
import io.balsa.raft.testkit.internal.SeeRaft;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Parses the commands on all pages with the parsers of the real programs. */
@Tag("slow")
final class CommandsTest {
    private static final String POMS = Page.sources("pom.xml").stream().map(Page::read).collect(Collectors.joining());
    private static final List<Path> CLASSES = Page.sources(".java");
    private static final boolean IS_RIG_BUILT = Boolean.getBoolean("rig.built");

    @TempDir
    private Path dir;

    @ParameterizedTest
    @MethodSource("io.balsa.manual.Page#all")
    @Tag("system")
    void bashAcceptsTheSyntax(Page page) throws Exception {
        Launch.of("bash", "-n", Files.writeString(dir.resolve("page.sh"), page.shell())).run().expect(0);
    }

    @ParameterizedTest
    @MethodSource("io.balsa.manual.Page#all")
    void commandsParse(Page page) {
        check(page.shell(), true);
        page.inlineCode().stream().filter(code -> code.contains(" ")).forEach(code -> check(code, false));
    }

    @Test
    void optionsThatTheTextMentionsExist() throws Exception {
        final Set<String> options = Stream.concat(tree(balsa(List.of())), tree(mr()))
            .flatMap(command -> command.getCommandSpec().optionsMap().keySet().stream()).collect(Collectors.toSet());
        assertAll(Page.all().stream().map(page -> () -> assertEquals(List.of(),
            page.inlineCode().stream().filter(code -> code.startsWith("--")).flatMap(code -> Stream.of(code.split(" ")))
                .filter(word -> word.startsWith("--") && !options.contains(word)).toList(),
            page.toString())));
    }

    @ParameterizedTest
    @ValueSource(strings = {"balsa status --wrong", "balsa cluster", "kv/balsa status", "balsa member remove one",
        "X='--dir d --wrong'\nmr coordinator \\\n $X", "true && runuser -- balsa wrong",
        "see-raft 1 --wrong", "mvn -Pwrong verify", "mvn -pl wrong verify", "mvn verify -Dtest=WrongTest", "mvn wrong",
        "jmh --quick -wrong", "drill --faults wrong"})
    void aMistakeIsFound(String script) {
        assertThrows(AssertionError.class, () -> check(script, true));
    }

    /** Is reported as skipped without the rig, so that a build shows when it leaves the rig's commands unparsed. */
    @ParameterizedTest
    @ValueSource(strings = {"rig --systems wrong", "rig reads wrong"})
    void aMistakeInACommandOfTheRigIsFound(String script) {
        assumeTrue(IS_RIG_BUILT, "the commands of the rig are parsed only with -Prig");
        aMistakeIsFound(script);
    }

    /** Checks a script. A command within a sentence is not {@code whole}: it may leave out required arguments. */
    private void check(String script, boolean whole) {
        assertAll(Invocation.allIn(script).stream()
            .map(command -> () -> assertDoesNotThrow(() -> parse(command, whole), command.toString())));
    }

    private void parse(Invocation command, boolean whole) throws Exception {
        final List<String> arguments = command.arguments();
        switch (command.program()) {
            case "balsa" -> parseOptions(balsa(arguments), arguments, whole);
            case "mr" -> parseOptions(mr(), arguments, whole);
            case "rig" -> parseRig(arguments);
            case "drill" -> call(type("benchmarks.drill.Options"), "parse", arguments);
            case "jmh" -> call(type("benchmarks.Arguments"), "parse", arguments);
            case "mvn" -> parseMaven(arguments.iterator());
            case "see-raft" -> runSeeRaft(arguments);
            default -> {
                return;
            }
        }
        assertTrue(!command.path().matches("\\w+/.*") || Files.isExecutable(Page.ROOT.resolve(command.path())));
    }

    private static void parseOptions(CommandLine parser, List<String> arguments, boolean whole) {
        tree(parser).forEach(command -> command.getCommandSpec().parser().collectErrors(true));
        assertEquals(List.of(), parser.parseArgs(arguments.toArray(String[]::new)).asCommandLineList().stream()
            .flatMap(command -> command.getParseResult().errors().stream())
            .filter(error -> whole || !(error instanceof CommandLine.MissingParameterException)).toList());
    }

    private static void parseRig(List<String> arguments) throws ReflectiveOperationException {
        if (IS_RIG_BUILT) {
            call(type("benchmarks.rig.RigCommands"), "parse", arguments);
        }
    }

    private static void parseMaven(Iterator<String> words) {
        while (words.hasNext()) {
            final String word = words.next();
            if (word.equals("-pl")) {
                assertDeclared("module", words.next());
            } else if (word.equals("-f")) {
                assertTrue(Files.exists(Page.ROOT.resolve(words.next()).resolve("pom.xml")), "-f names a project");
            } else if (word.equals("-s")) {
                assertTrue(Files.isRegularFile(Page.ROOT.resolve(words.next())), "-s names a file of settings");
            } else if (word.startsWith("-P")) {
                assertDeclared("id", word.substring(2));
            } else if (word.matches("-D(it\\.)?test=(?!none).*")) {
                final String name = word.split("=", 2)[1].replace("*", ".*") + ".java";
                assertTrue(CLASSES.stream().anyMatch(file -> file.getFileName().toString().matches(name)), word);
            } else {
                assertTrue(word.matches("-D.+|-q|-am|-T1|clean|validate|test-compile|test|package|verify|install|deploy"
                    + "|dependency:.+|javadoc:jar"), word);
            }
        }
    }

    private static void assertDeclared(String tag, String names) {
        Stream.of(names.split(",")).forEach(name -> assertTrue(POMS.contains("<" + tag + ">" + name + "<"), name));
    }

    private void runSeeRaft(List<String> arguments) {
        final List<String> words = new ArrayList<>(arguments);
        words.replaceAll(word -> word.endsWith(".txt") ? Page.ROOT.resolve(word).toString() : word);
        words.add(dir.resolve("page.html").toString());
        assertEquals(0, SeeRaft.run(words, System.out, System.err));
    }

    private static CommandLine balsa(List<String> arguments) throws Exception {
        return (CommandLine) call(type("kv.cli.Main"), "commandLine", (Object) arguments.toArray(String[]::new));
    }

    private static CommandLine mr() throws Exception {
        return (CommandLine) call(type("mapreduce.cli.Main"), "commandLine");
    }

    private static Stream<CommandLine> tree(CommandLine command) {
        return Stream.concat(Stream.of(command),
            command.getSubcommands().values().stream().flatMap(CommandsTest::tree));
    }
}
