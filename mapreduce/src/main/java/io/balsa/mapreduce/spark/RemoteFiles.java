package io.balsa.mapreduce.spark;

import java.io.IOException;
import java.io.Serializable;
import java.util.List;
import java.util.ServiceLoader;

import io.balsa.mapreduce.data.OutputFolder;
import io.balsa.mapreduce.data.input.InputFiles;
import io.balsa.mapreduce.task.Split;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;

/** Reaches files by URI. It travels to the tasks, with the driver's settings for the file systems. */
interface RemoteFiles extends InputFiles, Serializable {
    OutputFolder folder(String uri);

    /** Returns the hosts that store the beginning of a split. */
    List<String> hosts(Split split) throws IOException;

    /** Finds the file systems that Spark brings. */
    static Source source() {
        return ServiceLoader.load(Source.class, Source.class.getClassLoader()).findFirst().orElseThrow();
    }

    /** Configures the file systems as Spark does. */
    interface Source {
        RemoteFiles of(JavaSparkContext context);

        /** For use before Spark has started. */
        RemoteFiles of(SparkConf conf);
    }
}
