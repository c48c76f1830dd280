package example;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.UUID;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.balsa.mapreduce.InputRecord;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.JobDefinition;
import io.balsa.mapreduce.LongCodec;
import io.balsa.mapreduce.MapOutput;
import io.balsa.mapreduce.Mapper;
import io.balsa.mapreduce.SumReducer;
import org.slf4j.LoggerFactory;

/** A job in a user's package. Each line of its input is a question about its jars, and it counts the answers. */
public final class Probe implements JobDefinition, Mapper<String, Long> {
    private static final String LOAD = UUID.randomUUID().toString();

    /** Has a provider in the job's jar. */
    public interface Plugin {}

    /** The provider. */
    public static final class OnePlugin implements Plugin {}

    @Override
    public Job define(Map<String, String> options) {
        return Job.named("probe").mapper(Probe.class).reducer(SumReducer.class).values(LongCodec.class).reduces(1)
            .skipRecords(1).taskMemory(2 << 20).option("defined", LOAD + " " + plugins());
    }

    private static long plugins() {
        return ServiceLoader.load(Plugin.class).stream().count();
    }

    @Override
    public void map(InputRecord record, MapOutput<String, Long> output) throws Exception {
        final String question = record.text();
        output.emit(switch (question) {
            case "load" -> LOAD;
            case "defined" -> "defined here: " + output.option("defined", "").equals(LOAD + " 1");
            case "plugins" -> "plugins " + plugins();
            case "version" -> version();
            case "side" -> Files.readString(output.file("side"));
            case "binding" -> "binding " + origin(LoggerFactory.getILoggerFactory().getClass());
            case "log" -> log();
            default -> question + " " + origin(Class.forName(question));
        }, 1L);
    }

    private static String version() throws Exception {
        try (InputStream version = Probe.class.getResourceAsStream("/version")) {
            return new String(version.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static String origin(Class<?> type) {
        return type.getClassLoader() == Probe.class.getClassLoader() ? "own" : "shared";
    }

    private static String log() {
        LoggerFactory.getLogger(Probe.class).info("through {}", "SLF4J");
        LoggerFactory.getLogger(Probe.class).debug("too fine");
        Logger.getLogger("jul").log(Level.WARNING, "through the JDK", new IllegalStateException("with a cause"));
        return "logged";
    }
}
