package io.balsa.cli;

import java.util.List;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Only holds subcommands, and names them when the command line has none. */
public abstract class ParentCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public final void run() {
        final List<String> names = List.copyOf(spec.subcommands().keySet());
        final String others = String.join(", ", names.subList(0, names.size() - 1));
        throw new ParameterException(spec.commandLine(),
            (others.isEmpty() ? "" : "one of " + others + " and ") + names.getLast() + " is missing");
    }
}
