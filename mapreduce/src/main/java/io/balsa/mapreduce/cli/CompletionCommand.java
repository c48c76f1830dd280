package io.balsa.mapreduce.cli;

import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** Prints a script that completes all commands and options. */
@Command(name = "completion",
    description = "Prints the completion script for bash and zsh. Use: source <(mr completion)")
final class CompletionCommand implements Runnable {
    @Override
    public void run() {
        System.out.print(AutoComplete.bash("mr", Main.commandLine()));
    }
}
