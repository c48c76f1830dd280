package io.balsa.mapreduce.bench;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaPairRDD;
import org.apache.spark.api.java.JavaSparkContext;
import scala.Tuple2;

/** Runs the job of MIT 6.824's lab 1, with strings for keys and values, on Spark in this process. */
final class SparkRival {
    private static final int REDUCES = 10;
    private static final int SLICES = 8;
    private static JavaSparkContext context;

    private SparkRival() {
    }

    private static void start(Path scratch) {
        if (context == null) {
            context = new JavaSparkContext(new SparkConf().setMaster("local[2]").setAppName("count")
                .set("spark.ui.enabled", "false").set("spark.driver.host", "127.0.0.1")
                .set("spark.driver.bindAddress", "127.0.0.1").set("spark.local.dir", scratch.toString()));
        }
    }

    /**
     * Lists the files itself and gives each task many names. {@code textFile} would start a task for each file, and
     * {@code wholeTextFiles} goes through Hadoop's slower listing.
     */
    static Row.Check countSmallFiles(Path input, Path scratch, int reduces) throws IOException {
        start(scratch);
        final List<String> files;
        try (Stream<Path> all = Files.list(input)) {
            files = all.map(Path::toString).filter(name -> name.endsWith(".txt")).toList();
        }
        final Path output = scratch.resolve("counts-" + System.nanoTime());
        context.parallelize(files, SLICES)
            .flatMap(file -> Files.readAllLines(Path.of(file)).iterator())
            .flatMap(line -> Arrays.asList(line.split(" ")).iterator())
            .filter(word -> !word.isEmpty())
            .mapToPair(word -> new Tuple2<>(word, 1L))
            .reduceByKey(Long::sum, reduces)
            .map(count -> count._1() + " " + count._2())
            .saveAsTextFile(output.toString());
        return () -> {
            final Rows.Tally lines = new Rows.Tally();
            try (DirectoryStream<Path> parts = Files.newDirectoryStream(output, "part-*")) {
                for (final Path part : parts) {
                    Files.copy(part, lines);
                }
            }
            return lines.answer();
        };
    }

    static Row.Check count(Path input, Path scratch) {
        start(scratch);
        final JavaPairRDD<String, String> counts = context.textFile(input + "/*.txt", 8)
            .flatMap(line -> Arrays.asList(line.split(" ")).iterator())
            .filter(word -> !word.isEmpty())
            .mapToPair(word -> new Tuple2<>(word, "1"))
            .reduceByKey((left, right) -> Long.toString(Long.parseLong(left) + Long.parseLong(right)), REDUCES);
        final Tuple2<Long, Long> answer = counts.values().map(count -> new Tuple2<>(1L, Long.parseLong(count)))
            .reduce((left, right) -> new Tuple2<>(left._1() + right._1(), left._2() + right._2()));
        return () -> new Row.Answer(answer._1(), answer._2());
    }
}
