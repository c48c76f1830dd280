package io.balsa.benchmarks.rig.plan;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Stack;
import java.util.stream.Stream;

import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;

/**
 * Sets picocli up for the rig. Of an option that is given twice the last counts, even of a list: the rig narrows its
 * command line for a measuring process by adding to it.
 */
public final class OptionParser {
    private OptionParser() {
    }

    /** Fills the fields of a command, or throws an {@link IllegalArgumentException} that names the mistake. */
    public static ParseResult parse(Object command, List<String> words) {
        final CommandLine parser = new CommandLine(command);
        prepare(parser);
        parser.getSubcommands().values().forEach(OptionParser::prepare);
        try {
            return parser.setOverwrittenOptionsAllowed(true).setExpandAtFiles(false)
                .setAllowSubcommandsAsOptionParameters(true).parseArgs(words.toArray(String[]::new));
        } catch (ParameterException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static void prepare(CommandLine command) {
        final CommandSpec spec = command.getCommandSpec();
        spec.usageMessage().width(120).sortOptions(false).abbreviateSynopsis(true).longOptionsMaxWidth(32);
        for (OptionSpec option : List.copyOf(spec.options())) {
            if (!option.usageHelp()) {
                spec.remove(option);
                spec.addOption(option.isMultiValue()
                    ? option.toBuilder().splitRegex(",").preprocessor(OptionParser::restartList).build() : option);
            }
        }
        spec.args().stream().map(arg -> arg.auxiliaryTypes()[0]).filter(Class::isEnum)
            .forEach(type -> readInLowerCase(command, type));
    }

    /** Drops the list's earlier items, and lets an empty word stand for a list without items, except of baselines. */
    private static boolean restartList(Stack<String> words, CommandSpec command, ArgSpec list, Map<String, ?> info) {
        list.setValue(new ArrayList<>());
        if (!words.isEmpty() && words.peek().isEmpty()) {
            if (list instanceof OptionSpec option && option.longestName().equals("--baseline")) {
                throw new ParameterException(command.commandLine(), "--baseline needs the folder of a checkout");
            }
            words.set(words.size() - 1, ","); // splits into no items
        }
        return false; // picocli goes on to read the word
    }

    private static <T> void readInLowerCase(CommandLine command, Class<T> type) {
        final T[] constants = type.getEnumConstants();
        final List<String> names = Stream.of(constants).map(one -> one.toString().toLowerCase(Locale.ROOT)).toList();
        command.registerConverter(type, word -> {
            if (!names.contains(word)) {
                throw new TypeConversionException(noneOf(word, names));
            }
            return constants[names.indexOf(word)];
        });
    }

    /** Returns true for the word {@code yes} and false for {@code no}, and refuses any other. */
    static boolean is(String option, String word, String yes, String no) {
        require(word.equals(yes) || word.equals(no), option + ": " + noneOf(word, List.of(yes, no)));
        return word.equals(yes);
    }

    private static String noneOf(String word, List<String> names) {
        return "'" + word + "' is none of " + String.join(", ", names);
    }

    public static void requireWithin(String option, Number value, Number least, Number most) {
        require(value.doubleValue() >= least.doubleValue() && value.doubleValue() <= most.doubleValue(),
            option + " takes " + least + " to " + most + ", not " + value);
    }

    public static void require(boolean condition, String complaint) {
        if (!condition) {
            throw new IllegalArgumentException(complaint);
        }
    }
}
