package io.balsa.kv.cli;

import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** Prints a script that completes all commands and options. */
@Command(name = "completion",
    description = "Prints the completion script for bash and zsh. Use: source <(balsa completion)")
final class CompletionCommand implements Runnable {
    @Override
    public void run() {
        Results.line(AutoComplete.bash("balsa", Main.commandLine()));
    }
}
