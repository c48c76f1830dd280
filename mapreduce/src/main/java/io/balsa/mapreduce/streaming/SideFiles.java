package io.balsa.mapreduce.streaming;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.mapreduce.code.ReadOnlyCopies;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.raft.shared.FileFailures;

/** The side files as commands meet them: programs that win over the system's, and copies that all tasks share. */
public final class SideFiles {
    private static final Pattern ALIAS = Pattern.compile("\\w[\\w.+-]*");
    private static final Pattern BEFORE_PROGRAM = Pattern.compile("^\\s*((exec|env|\\w+=\\S*)\\s+)*(\\./)?");
    /** The bytes of a byte order mark and #!, in UTF-8, UTF-16LE and UTF-16BE. */
    private static final Pattern MARKED_SCRIPT =
        Pattern.compile("\\xef\\xbb\\xbf#!|\\xff\\xfe#\\x00!|\\xfe\\xff\\x00#\\x00!");
    private static final int MAX_FIRST_LINE_LENGTH = 256;

    private final JobSpec spec;
    private final Path folder;

    /** Links the files into a working folder. */
    SideFiles(JobSpec spec, Path folder) throws IOException {
        this.spec = spec;
        this.folder = folder;
        for (final Map.Entry<String, String> file : spec.files().entrySet()) {
            Files.createSymbolicLink(folder.resolve(file.getKey()), Path.of(file.getValue()).toRealPath());
        }
    }

    /** Returns whether the copies of a job's side files are to be {@link ReadOnlyCopies}. */
    public static boolean needReadOnlyCopies(JobSpec spec) {
        return spec.followsHadoop() && spec.hasCommands();
    }

    /**
     * Returns a line after which the name of a side file runs that file. Hadoop does so for the program that it starts,
     * and leaves the PATH alone: a script named sort may call the system's. Aliases have that reach, and also win over
     * the shell's own commands, such as test. A file that may be data wins only as the first word, and never over the
     * default command.
     */
    String aliasesFor(String command) {
        final String aliases = namedIn(command).filter(name -> ALIAS.matcher(name).matches())
            .filter(name -> isProgram(name) || (!name.equals("cat") && name.equals(firstWord(command))))
            .map(name -> " " + name + "=" + Script.quoted(Script.quoted(folder.resolve(name).toString())))
            .collect(Collectors.joining());
        return aliases.isEmpty() ? "" : "alias" + aliases + "\n";
    }

    /** Returns the text before the first blank or operator of the shell. */
    public static String firstWord(String command) {
        return command.stripLeading().split("[\\s|;&<>]", 2)[0];
    }

    private boolean isProgram(String name) {
        return Stream.of("#!", "\u007fELF").anyMatch(firstLine(name)::startsWith);
    }

    /**
     * Returns what is wrong with the #! line of a script, if that explains the failure of the command. After a byte
     * order mark the shell runs the script itself, so any status may follow.
     */
    Optional<String> flawOfScript(String command, int status) {
        final Optional<String> marked = scriptWithMark(command).map(name -> name + " has a byte order mark before its "
            + "#! line; save the script as UTF-8 without the mark");
        return marked.isPresent() || !CommandRules.isFailedStart(status) ? marked
            : namedIn(command).filter(name -> firstLine(name).matches("#!.*\r")).findFirst()
                .map(name -> "the #! line of " + name + " ends with CR LF; save the script with Unix line ends");
    }

    /**
     * Returns a script that the command starts by its name, and whose #! follows a byte order mark. An interpreter that
     * gets the script as an argument may well accept the mark.
     */
    private Optional<String> scriptWithMark(String command) {
        return namedIn(command).filter(name -> Stream.of(command.split("[|;&(\n]")).map(SideFiles::program)
            .anyMatch(name::equals)).filter(name -> MARKED_SCRIPT.matcher(firstLine(name)).lookingAt()).findFirst();
    }

    private static String program(String stage) {
        return firstWord(BEFORE_PROGRAM.matcher(stage).replaceFirst(""));
    }

    private Stream<String> namedIn(String command) {
        return spec.files().keySet().stream().filter(command::contains)
            .filter(name -> Files.isRegularFile(folder.resolve(name)));
    }

    private String firstLine(String name) {
        try (InputStream file = Files.newInputStream(folder.resolve(name))) {
            return new String(file.readNBytes(MAX_FIRST_LINE_LENGTH), StandardCharsets.ISO_8859_1).split("\n", 2)[0];
        } catch (final IOException e) {
            if (e instanceof AccessDeniedException || FileFailures.isDamage(e)) {
                return ""; // the shell reports a file that cannot be read
            }
            throw new UncheckedIOException(e); // the system's program of this name would run in its place
        }
    }

    /** Returns the name of a side file that some task has changed. */
    Optional<String> changed() throws IOException {
        for (final String copy : spec.files().values()) {
            final Optional<String> changed = ReadOnlyCopies.firstChanged(Path.of(copy));
            if (changed.isPresent()) {
                return changed;
            }
        }
        return Optional.empty();
    }
}
