package io.balsa.harness;

import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Walks a program's tree of commands, and finds each option and parameter that can hold a path. */
public final class PathOptions {
    private PathOptions() {
    }

    /** Holds one such option or parameter. */
    public record Found(ArgSpec argument) {
        /** Returns the shortest command line that gives it this value, without the program's name. */
        public String[] given(String value) {
            final List<String> words = new ArrayList<>(List.of(argument.command().qualifiedName().split(" ")));
            words.removeFirst();
            words.addAll(argument instanceof OptionSpec option ? List.of(option.longestName())
                : Collections.nCopies(((PositionalParamSpec) argument).index().min(), "x"));
            words.add(argument.typeInfo().isMap() ? "0=" + value : value);
            return words.toArray(String[]::new);
        }

        @Override
        public String toString() {
            return String.join(" ", given(argument.paramLabel()));
        }
    }

    /**
     * Returns those of a command and all below it, hidden ones too.
     *
     * @param otherText the labels of text that is no path. All other text counts, so a new option cannot be overlooked
     */
    public static Stream<Found> of(CommandLine command, Set<String> otherText) {
        return Stream.concat(
            command.getCommandSpec().args().stream().filter(argument -> isPath(argument, otherText)).map(Found::new),
            command.getSubcommands().values().stream().flatMap(below -> of(below, otherText)));
    }

    private static boolean isPath(ArgSpec argument, Set<String> otherText) {
        final Class<?> type = List.of(argument.auxiliaryTypes()).getLast();
        final String label = argument.paramLabel();
        return type == Path.class || type == File.class || type == URI.class
            || (type == String.class && !label.contains("HOST") && !otherText.contains(label));
    }
}
