/**
 * Runs the same jobs on Apache Spark, for input that is too much for one machine. Nothing else of Balsa knows Spark or
 * this package: it is found as an {@link io.balsa.mapreduce.Engine}, and needs Spark's jars on the class path when it
 * runs.
 *
 * <p>Tasks remain Balsa's, because Spark's operators combine on the heap and leave values unordered. That costs a copy
 * on local disk at each end. Counters travel through the shuffle, since accumulators count every attempt.
 *
 * <h2>With spark-submit</h2>
 * {@code spark-submit} runs the same program from the archive's {@code lib} (in a checkout, {@code mapreduce/target}).
 * Use it for {@code spark-submit --packages} and its other options. A program of your own adds {@code spark-core_2.13}
 * and calls {@code SparkMapReduce.run}.
 * <pre>{@code
 * spark-submit --master spark://master:7077 --class io.balsa.mapreduce.cli.Main lib/mapreduce-*-all.jar \
 *   run wc --engine spark --input 'hdfs:///books/*.txt' --out hdfs:///counts
 * }</pre>
 *
 * <h2>Files</h2>
 * A location decides how a file is reached:
 * <table class="striped">
 * <tr><th>location <th>input and {@code --out} <th>{@code --jar} and {@code --file}
 * <tr><td>a path or a {@code file:} URI <td>must be the same on the driver and all executors, whatever
 * {@code fs.defaultFS} says <td>copied from the driver
 * <tr><td>any other URI, such as {@code hdfs://namenode:8020/dir} <td>reached through Hadoop's {@code FileSystem}; maps
 * prefer the hosts of their blocks <td>fetched by the driver, then copied
 * </table>
 *
 * <p>A task writes its outputs to its executor's disk, and then uploads them to a hidden {@code .staging.*} folder in
 * {@code --out}. The driver renames one attempt's outputs for each task, and writes {@code _SUCCESS} last. A failure or
 * Ctrl-C removes the hidden folder; {@code kill -9} of the driver leaves it. For an output by URI,
 * {@code JobResult.outputs} holds the bare names.
 *
 * <p>S3 is untested. It needs {@code hadoop-aws} in the version of Spark's Hadoop, with its AWS SDK, on the driver and
 * the executors. A rename is a copy there, so only {@code _SUCCESS} says that an output is complete.
 *
 * <h2>Settings</h2>
 * {@code mr} reads {@code spark-defaults.conf} and {@code spark-env.sh} in {@code SPARK_CONF_DIR} or
 * {@code $SPARK_HOME/conf}, and Hadoop's files in {@code HADOOP_CONF_DIR}. Tasks get the driver's Hadoop configuration,
 * with all {@code spark.hadoop.*} settings.
 * <table class="striped">
 * <tr><th>option or setting <th>on Spark
 * <tr><td>{@code --master}, {@code --conf NAME=VALUE} <td>override Spark's files; the default master is
 * {@code local[*]}
 * <tr><td>{@code --memory} <td>the driver's heap: by default {@code spark.driver.memory} or 1g, and at least 512m
 * <tr><td>{@code spark.executor.memory}, {@code spark.executor.cores} <td>unless the job sets {@code taskMemory}, an
 * executor's tasks share three quarters of what Spark leaves: about 210 MiB of 1g
 * <tr><td>{@code spark.local.dir}, {@code SPARK_LOCAL_DIRS} <td>hold the tasks' spills and outputs as well
 * <tr><td>{@code spark.jars}, {@code spark.driver.extraClassPath} <td>add libraries to the executors and to the driver;
 * Balsa appends its own jar
 * <tr><td>{@code --max-attempts} <td>becomes {@code spark.task.maxFailures}; {@code local[n]} tries once,
 * {@code local[n,4]} four times
 * <tr><td>{@code --task-timeout} <td>applies to commands; a job's classes never time out, and a job without commands
 * refuses it
 * <tr><td>{@code --workers}, {@code --processes}, {@code --lab}, {@code --work}, {@code --skip}, {@code --backups}
 * <td>refused; {@code spark.speculation} replaces {@code --backups}
 * <tr><td>{@code MR_OPTS=-Dslf4j.provider=org.apache.logging.slf4j.SLF4JServiceProvider} <td>shows Spark's log
 * </table>
 */
package io.balsa.mapreduce.spark;
