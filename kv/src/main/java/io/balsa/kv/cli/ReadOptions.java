package io.balsa.kv.cli;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

import io.balsa.cli.AmountConverters;
import io.balsa.kv.KvClient;
import io.balsa.raft.Reading;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Holds how a command reads, and reports how old its result may be. */
final class ReadOptions {
    @Option(names = "--reads", paramLabel = "HOW", defaultValue = "leader", converter = Converter.class,
        description = "leader (default); or at the first node of --cluster that answers: anywhere (linearizable too), "
            + "a time such as 2s (at most so old), or stale (whatever that node has)")
    private Reading reading;

    private Optional<Duration> oldest = Optional.of(Duration.ZERO);

    /** Converts the option's value. */
    static final class Converter implements ITypeConverter<Reading> {
        @Override
        public Reading convert(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "leader" -> Reading.LEADER;
                case "anywhere" -> Reading.ANYWHERE;
                case "stale" -> Reading.STALE;
                default -> atMost(text);
            };
        }

        private static Reading atMost(String text) {
            if (text.isEmpty() || !Character.isDigit(text.charAt(0))) {
                throw new TypeConversionException("leader, anywhere, stale or a time such as 2s, not '" + text + "'");
            }
            final Duration age = new AmountConverters.ShortTime().convert(text);
            return age.isZero() ? Reading.ANYWHERE : Reading.atMost(age);
        }
    }

    KvClient connect(ClientOptions options) {
        return options.connect().reads(reading);
    }

    /** Notes the age of the client's last read. */
    void note(KvClient client) {
        oldest = oldest.flatMap(before -> client.age().map(age -> age.compareTo(before) > 0 ? age : before));
    }

    /** Prints the greatest age of the last read and the noted ones on stderr, unless all were linearizable. */
    void report(KvClient client) {
        note(client);
        if (reading.equals(Reading.STALE) || reading.maxAge().isPresent()) {
            Messages.info(oldest.map(age -> "read from a state at most " + age.toMillis() + " ms old")
                .orElse("read from a state of unknown age"));
        }
    }
}
