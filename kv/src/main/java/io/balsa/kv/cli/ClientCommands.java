package io.balsa.kv.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

import io.balsa.cli.UsageException;
import io.balsa.kv.KvClient;
import io.balsa.node.shared.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that read and write keys, each a method that returns the exit status. */
final class ClientCommands {
    private static final byte[] NOTHING = {};
    /** Their values, however long, fit one reply. */
    private static final int KEYS_AT_ONCE = 16;

    private ClientCommands() {
    }

    @Command(name = "put", description = "Sets a key to a value.")
    static int put(@Mixin ClientOptions options, @Mixin DashOption dash, @Parameters(paramLabel = "KEY") String key,
                   @Parameters(paramLabel = "VALUE",
                       description = "- takes the bytes of standard input") String value) {
        try (KvClient client = options.connect()) {
            client.set(Arguments.key(key), dash.bytesOf(value));
            return ExitStatus.OK;
        }
    }

    @Command(name = "get", description = "Prints the value of a key, as it is, and a newline.")
    static int get(@Mixin ClientOptions options, @Mixin ReadOptions reads,
                   @Option(names = "--raw",
                       description = "print no newline: the exact bytes, for a file or a pipe") boolean raw,
                   @Parameters(paramLabel = "KEY") String key) {
        try (KvClient client = reads.connect(options)) {
            final Optional<byte[]> value = client.get(Arguments.key(key));
            value.ifPresent(raw ? Results::bytes : Results::line);
            reads.report(client);
            return value.isPresent() ? ExitStatus.OK : ExitStatus.NEGATIVE;
        }
    }

    @Command(name = "mget",
        description = "Prints the values of several keys as of one moment, one a line, an empty line for an absent "
            + "key. Ends with status 1 when any is absent.")
    static int mget(@Mixin ClientOptions options, @Mixin ReadOptions reads,
                    @Parameters(arity = "1..*", paramLabel = "KEY") String[] keys) {
        try (KvClient client = reads.connect(options)) {
            final List<Optional<byte[]>> values = client.getAll(Arrays.stream(keys).map(Arguments::key).toList());
            values.forEach(value -> Results.line(value.orElse(NOTHING)));
            reads.report(client);
            return values.stream().allMatch(Optional::isPresent) ? ExitStatus.OK : ExitStatus.NEGATIVE;
        }
    }

    @Command(name = "append",
        description = "Adds to the end of a value, an absent one being empty, and prints its new length.")
    static int append(@Mixin ClientOptions options, @Mixin DashOption dash, @Parameters(paramLabel = "KEY") String key,
                      @Parameters(paramLabel = "VALUE",
                          description = "- takes the bytes of standard input") String value) {
        try (KvClient client = options.connect()) {
            Results.line(Long.toString(client.append(Arguments.key(key), dash.bytesOf(value))));
            return ExitStatus.OK;
        }
    }

    @Command(name = "delete", description = "Removes a key.")
    static int delete(@Mixin ClientOptions options, @Parameters(paramLabel = "KEY") String key) {
        try (KvClient client = options.connect()) {
            return client.delete(Arguments.key(key)) ? ExitStatus.OK : ExitStatus.NEGATIVE;
        }
    }

    @Command(name = "cas",
        customSynopsis = {"balsa cas [OPTIONS] KEY EXPECTED VALUE", "balsa cas [OPTIONS] --absent KEY VALUE",
            "balsa cas [OPTIONS] --expected-file FILE KEY VALUE"},
        description = "Sets a key to a value if it now has the expected one, or with --absent if it has none; else "
            + "changes nothing and ends with status 1.")
    static int cas(@Mixin ClientOptions options, @Mixin DashOption dash,
                   @Option(names = "--absent", description = "expect that there is no such key") boolean absent,
                   @Option(names = "--expected-file", paramLabel = "FILE",
                       description = "expect the bytes of this file or pipe") Optional<Path> expectedFile,
                   @Parameters(arity = "2..3", paramLabel = "KEY [EXPECTED] VALUE",
                       description = "one of the values may be -, the bytes of standard input") String[] arguments) {
        if (absent && expectedFile.isPresent()) {
            throw new UsageException("give either --absent or --expected-file");
        }
        final boolean hasTwoValues = !absent && expectedFile.isEmpty();
        if (arguments.length != (hasTwoValues ? 3 : 2)) {
            throw new UsageException(hasTwoValues ? "a key and two values are needed"
                : (absent ? "--absent" : "--expected-file") + " takes a key and a value");
        }
        final boolean expectsStdin =
            hasTwoValues ? dash.isFromStdin(arguments[1]) : expectedFile.filter(Arguments::isStdin).isPresent();
        if (expectsStdin && dash.isFromStdin(arguments[arguments.length - 1])) {
            throw new UsageException(
                "only one of the values can be standard input; put the expected one into a file for --expected-file");
        }
        final byte[] key = Arguments.key(arguments[0]);
        final byte[] value = dash.bytesOf(arguments[arguments.length - 1]);
        final Optional<byte[]> expected =
            hasTwoValues ? Optional.of(dash.bytesOf(arguments[1])) : expectedFile.map(Arguments::valueIn);
        try (KvClient client = options.connect()) {
            final boolean done =
                expected.isEmpty() ? client.setIfAbsent(key, value) : client.compareAndSet(key, expected.get(), value);
            return done ? ExitStatus.OK : ExitStatus.NEGATIVE;
        }
    }

    @Command(name = "incr", description = "Adds to a decimal number, an absent one being 0, and prints the sum.")
    static int incr(@Mixin ClientOptions options, @Parameters(paramLabel = "KEY") String key,
                    @Parameters(paramLabel = "BY", defaultValue = "1",
                        description = "default: ${DEFAULT-VALUE}; after -- if negative") long by) {
        try (KvClient client = options.connect()) {
            Results.line(Long.toString(client.increment(Arguments.key(key), by)));
            return ExitStatus.OK;
        }
    }

    @Command(name = "scan",
        description = "Prints the keys that start with a prefix, in the order of their bytes, one a line. A "
            + "control character shows as \\xHH; --json is exact.")
    static int scan(@Mixin ClientOptions options, @Mixin ReadOptions reads,
                    @Option(names = "--limit", paramLabel = "N", defaultValue = "" + Long.MAX_VALUE,
                        description = "print at most N keys (default: all)") long limit,
                    @Option(names = "--json",
                        description = "print {\"key\":...,\"value\":...} for each; bytes that are not UTF-8 go into "
                            + "keyBase64 or valueBase64 instead") boolean json,
                    @Parameters(paramLabel = "PREFIX", defaultValue = "",
                        description = "default: every key") String prefix) {
        if (limit < 0) {
            throw new UsageException("--limit: 0 or more, not " + limit);
        }
        try (KvClient client = reads.connect(options)) {
            final Iterator<byte[]> keys = client.keys(Arguments.key(prefix)).iterator();
            final List<byte[]> some = new ArrayList<>();
            for (long printed = 0; printed < limit && keys.hasNext() && Results.areWanted(); printed += some.size()) {
                some.clear();
                while (some.size() < Math.min(KEYS_AT_ONCE, limit - printed) && keys.hasNext()) {
                    some.add(keys.next());
                    reads.note(client);
                }
                if (json) {
                    PairsAsJson.of(some, client.getAll(some)).forEach(Results::line);
                    reads.note(client);
                } else {
                    some.forEach(key -> Results.line(ControlCharacters.escape(key)));
                }
            }
            reads.report(client);
            return ExitStatus.OK;
        }
    }
}
