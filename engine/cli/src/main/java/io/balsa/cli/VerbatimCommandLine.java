package io.balsa.cli;

import java.nio.file.Path;

import picocli.CommandLine;

/**
 * Parses a command line, and takes keys, values, names, paths and shell commands as they were typed. By itself, picocli
 * reads any {@code @word} as a file of arguments, and {@code -Very} as a request for the version.
 */
public final class VerbatimCommandLine extends CommandLine {
    /** Describes a program, whose subcommands and mixins the factory makes. */
    public VerbatimCommandLine(Object program, IFactory factory) {
        super(program, factory);
    }

    @Override
    @SuppressWarnings("deprecation") // only this setting makes a quote in NAME=VALUE an ordinary character
    public ParseResult parseArgs(String... args) {
        // These settings reach only the subcommands that exist when they are made.
        setExpandAtFiles(false).setTrimQuotes(false).setSplitQuotedStrings(true);
        if (System.getProperty("picocli.trace") == null) {
            tracer().setLevel(TraceLevel.OFF); // it warns of a lone quote in NAME=VALUE, which arrives whole
        }
        registerConverter(Path.class, PathReader::convert);
        return super.parseArgs(ArgumentScan.expand(getCommandSpec(), args));
    }
}
