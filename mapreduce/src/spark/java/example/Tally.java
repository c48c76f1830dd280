package example;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.balsa.mapreduce.InputRecord;
import io.balsa.mapreduce.Job;
import io.balsa.mapreduce.JobDefinition;
import io.balsa.mapreduce.MapOutput;
import io.balsa.mapreduce.Mapper;
import io.balsa.mapreduce.ReduceOutput;
import io.balsa.mapreduce.Reducer;
import io.balsa.mapreduce.TaskContext;

/**
 * Lists where lines begin with each word: a user's job, whose output shows the names of files and the order of values.
 * The options {@code mapGate} and {@code reduceGate} name a file for which tasks wait, and {@code fail} a key.
 */
public final class Tally implements JobDefinition {
    @Override
    public Job define(Map<String, String> options) {
        return Job.named("tally").mapper(FirstWords.class).reducer(Places.class);
    }

    private static void pass(String gate) throws Exception {
        if (!gate.isEmpty()) {
            Files.writeString(Path.of(gate + ".reached"), "");
            while (!Files.exists(Path.of(gate))) {
                TimeUnit.MILLISECONDS.sleep(20);
            }
        }
    }

    /** Emits the place of each line under its first word. */
    public static final class FirstWords implements Mapper<String, String> {
        @Override
        public void open(TaskContext context) throws Exception {
            pass(context.option("mapGate", ""));
            final String jar = getClass().getProtectionDomain().getCodeSource().getLocation().getPath();
            final String below = context.option("jarBelow", "");
            if (!jar.startsWith(below)) {
                throw new IllegalStateException(jar + " is not below " + below);
            }
        }

        @Override
        public void map(InputRecord record, MapOutput<String, String> output) {
            output.count("lines", 1);
            output.emit(record.text().split(" ", -1)[0], record.name() + ":" + record.position());
        }
    }

    /** Writes the places of a word, and the word to the output that the option {@code named} names. */
    public static final class Places implements Reducer<String, String> {
        private TaskContext context;

        @Override
        public void open(TaskContext task) {
            context = task;
        }

        @Override
        public void reduce(String key, Iterable<String> values, ReduceOutput output) throws Exception {
            output.count("words", 1);
            output.line(key, String.join(",", values));
            output.named(context.option("named", "words")).line(key, "");
            if (key.equals(context.option("fail", " "))) {
                pass(context.option("reduceGate", ""));
                final String once = context.option("failOnce", "");
                if (once.isEmpty() || Path.of(once).toFile().createNewFile()) {
                    throw new Refusal(key);
                }
            }
        }
    }

    /** Is a class that only the job's jar has. */
    static final class Refusal extends Exception {
        private static final long serialVersionUID = 1;

        Refusal(String key) {
            super("not " + key);
        }
    }
}
