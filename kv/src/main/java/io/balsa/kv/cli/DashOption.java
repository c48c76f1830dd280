package io.balsa.kv.cli;

import java.util.Optional;

import io.balsa.cli.UsageException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Says what a value of {@code -} stands for. A script puts {@code --} before values that it does not know, so there the
 * dash can be text as well as standard input, and a guess would store the wrong bytes.
 */
final class DashOption {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(names = "--dash", paramLabel = "stdin|text",
        description = "what a value of - is (default: standard input; after -- it is refused)")
    private Optional<String> meaning = Optional.empty();

    /** Tells whether {@code value} stands for standard input. */
    boolean isFromStdin(String value) {
        final boolean isText = meaning.filter("text"::equals).isPresent();
        if (!isText && !meaning.orElse("stdin").equals("stdin")) {
            throw new UsageException("--dash: stdin or text, not '" + meaning.get() + "'");
        }
        if (isText || !value.equals("-")) {
            return false;
        }
        if (meaning.isEmpty() && command.commandLine().getParseResult().expandedArgs().contains("--")) {
            throw new UsageException("a value of - after -- can mean two things; before the --, give '--dash stdin' to "
                + "read standard input, or '--dash text' to take the dash itself");
        }
        return true;
    }

    /** Returns the bytes for which {@code value} stands. */
    byte[] bytesOf(String value) {
        return isFromStdin(value) ? Arguments.stdin() : Arguments.key(value);
    }
}
