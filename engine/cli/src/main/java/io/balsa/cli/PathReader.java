package io.balsa.cli;

import java.io.File;
import java.nio.file.Path;
import java.util.Map;
import java.util.Stack;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.raft.shared.SystemPaths;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads every path of an option, an argument or a setting. {@link VerbatimCommandLine} applies it to all values of type
 * {@link Path}. Other options name their converter: {@link Text}, or a {@link DataDirectory}.
 */
public final class PathReader {
    private static final Pattern UP_TO_REPLACED = Pattern.compile("(?s).*\\uFFFD[^/]*");

    private PathReader() {
    }

    /** Checks a path that stays text, since it may be a glob, a list or a URI. */
    public static final class Text implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            try {
                return requireUsable(text);
            } catch (final IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    /** Does the same for a list of parameters, where the parser would drop the message of a converter. */
    public static final class Texts implements IParameterPreprocessor {
        @Override
        public boolean preprocess(Stack<String> words, CommandSpec command, ArgSpec list, Map<String, Object> info) {
            try {
                requireUsable(words.peek());
                return false;
            } catch (final IllegalArgumentException e) {
                throw new ParameterException(command.commandLine(), list.paramLabel() + ": " + e.getMessage(), e);
            }
        }
    }

    /**
     * Returns the path as it was typed. Simplify it only with {@link SystemPaths#absolute}.
     *
     * @throws IllegalArgumentException when the text is empty or undecodable, or a {@code ..} cannot be followed
     */
    public static Path read(String text) {
        final Path path = Path.of(requireUsable(text));
        SystemPaths.absolute(path); // fails here, where the message can still name the option
        return path;
    }

    /**
     * Refuses an empty text, which an unset variable leaves in a script and Java would take for the working folder. It
     * also refuses bytes that the JVM has replaced by U+FFFD, unless that name exists and so may hold data.
     */
    public static String requireUsable(String text) {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("the path is empty; name a file or folder ('.' is the working folder)");
        }
        final Matcher replaced = UP_TO_REPLACED.matcher(text);
        if (replaced.lookingAt() && !new File(replaced.group()).exists()) {
            throw new IllegalArgumentException("the path has bytes that are not UTF-8, and would name another place; "
                + "write it in UTF-8, or give a link with such a name");
        }
        return text;
    }

    /** Does {@link #read} for the parser, which adds the option's name to a refusal. */
    static Path convert(String text) {
        try {
            return read(text);
        } catch (final IllegalArgumentException e) {
            throw new TypeConversionException(e.getMessage());
        }
    }
}
