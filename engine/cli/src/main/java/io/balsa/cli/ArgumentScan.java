package io.balsa.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Goes through the words of a command line before the parser does, and tracks where a user's text can stand. Everywhere
 * else, {@code @FILE} is replaced by the words of that file. Text that the parser would take for a request for help is
 * refused, since the command would do nothing and end with status 0.
 */
final class ArgumentScan {
    private static final Set<String> HELP = Set.of("-h", "-V", "-hV", "-Vh", "-help", "--help", "--version");
    /** A job's parameters are text only behind this option, where a shell makes them of a pattern. */
    private static final String INPUT = "--input";

    private final List<String> words = new ArrayList<>();
    private final Set<String> openFiles = new HashSet<>();
    private CommandSpec command;
    /** The option that takes the next word as its value. */
    private Optional<OptionSpec> pending = Optional.empty();
    private Optional<String> help = Optional.empty();
    private int parameters;
    private boolean hasInput;
    private boolean optionsEnded;

    private ArgumentScan(CommandSpec program) {
        command = program;
    }

    /** Returns the words for the parser, or throws a {@link ParameterException}. */
    static String[] expand(CommandSpec program, String[] typed) {
        final ArgumentScan scan = new ArgumentScan(program);
        for (final String word : typed) {
            scan.add(word);
        }
        scan.refuseHelpAmongText();
        return scan.words.toArray(new String[0]);
    }

    private void add(String word) {
        if (word.startsWith("@") && !canBeText()) {
            addFile(word.substring(1));
            return;
        }
        words.add(word);
        if (optionsEnded) {
            parameters++;
        } else if (word.equals("--")) {
            optionsEnded = true;
        } else if (pending.isPresent() && !(pending.get().arity().isVariable() && looksLikeOption(word))) {
            pending = pending.get().arity().isVariable() ? pending : Optional.empty();
        } else if (looksLikeOption(word)) {
            noteOption(word);
        } else if (command.subcommands().containsKey(word)) {
            command = command.subcommands().get(word).getCommandSpec();
        } else {
            parameters++;
        }
    }

    private void addFile(String file) {
        if (!openFiles.add(file)) {
            throw mistake("the file of options @" + file + " includes itself; remove that word from it");
        }
        try {
            OptionsFile.read(file).forEach(this::add);
        } catch (final IOException | IllegalArgumentException e) {
            throw mistake(e.getMessage());
        }
        openFiles.remove(file);
    }

    private void noteOption(String word) {
        final String name = word.split("=", 2)[0];
        final OptionSpec option = command.optionsMap().get(name);
        pending = Optional.empty();
        if (HELP.contains(name)) {
            help = Optional.of(word);
        } else if (option != null) {
            hasInput |= name.equals(INPUT);
            if (option.arity().isVariable() || (option.arity().min() > 0 && name.equals(word))) {
                pending = Optional.of(option);
            }
        } else {
            final OptionSpec letter = command.posixOptionsMap().get(word.charAt(1));
            final boolean isUnknown = letter == null ? canBeText() : letter.arity().max() == 0; // -Dk=v is known
            if (isUnknown) {
                throw new UnmatchedArgumentException(command.commandLine(), List.of(word));
            }
        }
    }

    /** Refuses {@code put k -h}. Both {@code put -h} and {@code put k v -h} ask for help. */
    private void refuseHelpAmongText() {
        if (help.isPresent() && parameters > 0 && hasRoomForText()
            && command.positionalParameters().getFirst().arity().min() > 0) {
            throw mistake("'" + help.get() + "' is an option; to give it as text, put -- before the arguments");
        }
    }

    private boolean canBeText() {
        if (optionsEnded) {
            return true;
        }
        if (pending.isPresent()) {
            return isText(pending.get());
        }
        return hasRoomForText() && (hasInput || !command.optionsMap().containsKey(INPUT));
    }

    private boolean hasRoomForText() {
        long room = 0;
        for (final PositionalParamSpec parameter : command.positionalParameters()) {
            room += parameter.isMultiValue() && parameter.arity().max() == 1 ? Integer.MAX_VALUE
                : parameter.arity().max();
            if (parameters < room) {
                return isText(parameter);
            }
        }
        return false;
    }

    /** Numbers, times, addresses and the ids of jobs have a syntax of their own, in which no word begins with @. */
    private static boolean isText(ArgSpec argument) {
        final Class<?>[] types = argument.auxiliaryTypes();
        final Class<?> type = types[types.length - 1];
        return (type == String.class || type == Path.class) && !argument.paramLabel().contains("HOST")
            && !argument.paramLabel().equals("JOB-ID");
    }

    /** The parser takes a single dash and a negative number for parameters. */
    private static boolean looksLikeOption(String word) {
        if (word.length() < 2 || word.charAt(0) != '-') {
            return false;
        }
        return word.charAt(1) == '-' || !isNumber(word);
    }

    private static boolean isNumber(String word) {
        try {
            Double.parseDouble(word);
            return true;
        } catch (final NumberFormatException e) {
            return word.matches("-(0[xX]|#)\\p{XDigit}+");
        }
    }

    private ParameterException mistake(String message) {
        return new ParameterException(command.commandLine(), message);
    }
}
