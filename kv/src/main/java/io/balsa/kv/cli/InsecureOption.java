package io.balsa.kv.cli;

import java.util.List;

import io.balsa.kv.OptionsBuilder;
import picocli.CommandLine.Option;

/** Lifts the rule that another host needs a credential. */
final class InsecureOption {
    private static final String NAME = "--insecure";

    @Option(names = NAME,
        description = "admit other hosts without a credential: as nodes if there is no cluster key, and as users that "
            + "have no password. Every host that reaches the ports can then read and change all data")
    private boolean insecure;

    void addTo(OptionsBuilder options) {
        options.insecure(insecure);
    }

    /** Returns the same option for another process. */
    List<String> asArguments() {
        return insecure ? List.of(NAME) : List.of();
    }
}
