package io.balsa.mapreduce.spark;

import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.deploy.SparkHadoopUtil;

/** Internal: configures Hadoop's file systems from its files on the class path and from {@code spark.hadoop.*}. */
public final class HadoopSource implements RemoteFiles.Source {
    @Override
    public RemoteFiles of(JavaSparkContext context) {
        return new HadoopFiles(context.hadoopConfiguration());
    }

    @Override
    public RemoteFiles of(SparkConf conf) {
        return new HadoopFiles(SparkHadoopUtil.get().newConfiguration(conf));
    }
}
