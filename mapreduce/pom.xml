<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>3.0.0</version>
  </parent>
  <artifactId>mapreduce</artifactId>
  <name>Balsa MapReduce</name>
  <description>MapReduce with a replicated coordinator, and the program mr.</description>
  <properties>
    <module.name>io.balsa.mapreduce</module.name>
    <main.class>io.balsa.mapreduce.cli.Main</main.class>
    <sbe.schema>src/main/sbe/mapreduce.xml</sbe.schema>
    <!-- some test classes compute and some wait for time-outs: beside each other, but not on the same virtual threads -->
    <test.forks>3</test.forks>
    <!-- that of Chronicle, with which the log is tested -->
    <jnr-ffi.version>2.2.15</jnr-ffi.version>
    <!-- at least that of Spark, which finds this one where it looks for its own -->
    <zstd-jni.version>1.6.0-3</zstd-jni.version>
    <commons-compress.version>1.28.0</commons-compress.version>
    <xz.version>1.13</xz.version>
    <duckdb.version>2.0.1.0</duckdb.version>
    <spark.version>4.3.0</spark.version>
    <!-- those of this Spark -->
    <commons-lang3.version>3.20.0</commons-lang3.version>
    <hadoop.version>3.5.0</hadoop.version>
    <scala.version>2.13.18</scala.version>
    <!-- parts of the names of the rows to run, see io.balsa.mapreduce.bench.SpeedBenchmark -->
    <bench.args/>
    <bench.bytes>200000000</bench.bytes>
    <!-- with the types of other packages that its signatures name -->
    <javadoc.sources>io/balsa/mapreduce/*.java,**/samples/*.java,**/SparkMapReduce.java,**/JobStatus.java,**/wire/Ended.java,**/InputSize.java,**/SkippedRecord.java</javadoc.sources>
  </properties>

  <dependencies>
    <dependency><groupId>io.balsa</groupId><artifactId>engine</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>transport-aeron</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>log-mmap</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>node</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>monitor</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>admin</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>cli</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <!-- unpack input: zstd, gzip, bzip2 and xz -->
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd-jni.version}</version></dependency>
    <dependency>
      <groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId><version>${commons-compress.version}</version>
      <exclusions>
        <!-- its archives need it, the unpackers do not -->
        <exclusion><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- reads the file name in the header of gzip -->
    <dependency>
      <groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>${commons-lang3.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency><groupId>org.tukaani</groupId><artifactId>xz</artifactId><version>${xz.version}</version></dependency>
    <!-- replaces a worker's process; the log brings it anyway -->
    <dependency>
      <groupId>com.github.jnr</groupId><artifactId>jnr-ffi</artifactId><version>${jnr-ffi.version}</version>
      <exclusions>
        <!-- only the core of asm is used -->
        <exclusion><groupId>org.ow2.asm</groupId><artifactId>asm-commons</artifactId></exclusion>
        <exclusion><groupId>org.ow2.asm</groupId><artifactId>asm-analysis</artifactId></exclusion>
        <exclusion><groupId>org.ow2.asm</groupId><artifactId>asm-tree</artifactId></exclusion>
        <exclusion><groupId>org.ow2.asm</groupId><artifactId>asm-util</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <!--
      The adapter to Spark is compiled always and runs where somebody brings Spark: these five jars are all it is
      compiled against. The profile "spark" brings the others.
    -->
    <dependency>
      <groupId>org.apache.spark</groupId><artifactId>spark-core_2.13</artifactId><version>${spark.version}</version>
      <scope>provided</scope><optional>true</optional>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.spark</groupId><artifactId>spark-common-utils_2.13</artifactId><version>${spark.version}</version>
      <scope>provided</scope><optional>true</optional>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.spark</groupId><artifactId>spark-common-utils-java_2.13</artifactId><version>${spark.version}</version>
      <scope>provided</scope><optional>true</optional>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-api</artifactId><version>${hadoop.version}</version>
      <scope>provided</scope><optional>true</optional>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>org.scala-lang</groupId><artifactId>scala-library</artifactId><version>${scala.version}</version>
      <scope>provided</scope><optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId></plugin>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions><execution><id>other-versions</id><phase>prepare-package</phase></execution></executions>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <shadedArtifactAttached>true</shadedArtifactAttached>
              <shadedClassifierName>all</shadedClassifierName>
              <artifactSet>
                <!-- only Spark uses Netty, whose BOM moves the native libraries from Spark's scope to "runtime" -->
                <excludes><exclude>io.netty:*</exclude></excludes>
              </artifactSet>
              <relocations>
                <!-- Spark brings other versions of its own -->
                <relocation>
                  <pattern>org.apache.commons</pattern><shadedPattern>io.balsa.mapreduce.commons</shadedPattern>
                </relocation>
              </relocations>
              <filters combine.children="append">
                <filter>
                  <artifact>org.apache.commons:commons-compress</artifact>
                  <includes>
                    <include>org/apache/commons/compress/compressors/*</include>
                    <include>org/apache/commons/compress/compressors/bzip2/*</include>
                    <include>org/apache/commons/compress/compressors/gzip/*</include>
                    <include>org/apache/commons/compress/compressors/lz4/BlockLZ4CompressorInput*</include>
                    <include>org/apache/commons/compress/compressors/lz77support/Abstract*</include>
                    <include>org/apache/commons/compress/compressors/snappy/SnappyCompressorInput*</include>
                    <include>org/apache/commons/compress/*Exception*</include>
                    <include>org/apache/commons/compress/utils/*</include>
                    <include>META-INF/NOTICE.txt</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>com.github.luben:zstd-jni</artifact>
                  <excludes>
                    <exclude>aix/**</exclude>
                    <exclude>freebsd/**</exclude>
                    <exclude>win/**</exclude>
                    <exclude>linux/arm/**</exclude>
                    <exclude>linux/i386/**</exclude>
                    <exclude>linux/loongarch64/**</exclude>
                    <exclude>linux/mips64/**</exclude>
                    <exclude>linux/ppc64/**</exclude>
                    <exclude>linux/ppc64le/**</exclude>
                    <exclude>linux/riscv64/**</exclude>
                    <exclude>linux/s390x/**</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- so that a build without tests (-Dmaven.test.skip) does not build the kit either -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.balsa</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.balsa</groupId><artifactId>harness</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- the speed of counting words, beside others: -Pspark,bench verify -DskipTests -DskipITs; rows by -Dbench.args -->
      <id>bench</id>
      <dependencies>
        <dependency>
          <groupId>org.duckdb</groupId><artifactId>duckdb_jdbc</artifactId><version>${duckdb.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <version>3.9.1</version>
            <executions>
              <execution>
                <id>bench-sources</id>
                <phase>generate-test-sources</phase>
                <goals><goal>add-test-source</goal></goals>
                <configuration><sources><source>src/bench/java</source></sources></configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>bench</id>
                <phase>verify</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>java</executable>
                  <classpathScope>test</classpathScope>
                  <commandlineArgs>-Dbalsa.bench.dir=${project.build.directory} -Dbalsa.bench.bytes=${bench.bytes} -cp %classpath io.balsa.mapreduce.bench.SpeedBenchmark ${bench.args}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- jobs on Spark, in one process and on executors of their own, and what the shell needs for it: -Pspark verify -->
      <id>spark</id>
      <properties>
        <test.excluded>slow,${test.long}</test.excluded>
        <spark.home>${project.build.directory}/spark-home</spark.home>
        <!-- what Kryo writes jobs and splits with looks into these, and Spark has two loggers to choose from -->
        <spark.opens>
          --add-opens java.base/java.lang.invoke=ALL-UNNAMED
          --add-opens java.base/java.nio=ALL-UNNAMED
          --add-opens java.base/java.util=ALL-UNNAMED
          -Dslf4j.provider=org.slf4j.nop.NOPServiceProvider
        </spark.opens>
      </properties>
      <dependencies>
        <!-- the same as above, now with all that they bring -->
        <dependency>
          <groupId>org.apache.spark</groupId><artifactId>spark-core_2.13</artifactId><version>${spark.version}</version>
          <scope>provided</scope><optional>true</optional>
        </dependency>
        <dependency>
          <groupId>org.apache.spark</groupId><artifactId>spark-common-utils_2.13</artifactId><version>${spark.version}</version>
          <scope>provided</scope><optional>true</optional>
        </dependency>
        <dependency>
          <groupId>org.apache.spark</groupId><artifactId>spark-common-utils-java_2.13</artifactId><version>${spark.version}</version>
          <scope>provided</scope><optional>true</optional>
        </dependency>
        <!-- a real HDFS in the process of the tests, shaded as Spark's client is -->
        <dependency>
          <groupId>org.apache.hadoop</groupId><artifactId>hadoop-client-minicluster</artifactId><version>${hadoop.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <!-- Spark's own dependencies do not meet each other's bounds; nothing of them is shipped -->
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions><execution><id>build-environment</id><phase>none</phase></execution></executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>build-helper-maven-plugin</artifactId>
            <version>3.9.1</version>
            <executions>
              <execution>
                <id>spark-tests</id>
                <phase>generate-test-sources</phase>
                <goals><goal>add-test-source</goal></goals>
                <configuration><sources><source>src/spark/java</source></sources></configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- executors are started from a folder with Spark's jars; bin/mr takes it too, where SPARK_HOME is not set -->
            <artifactId>maven-invoker-plugin</artifactId>
            <version>3.11.0</version>
            <executions>
              <execution>
                <id>spark-home</id>
                <phase>process-test-classes</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <pom>src/spark/home/pom.xml</pom>
                  <goals><goal>clean</goal><goal>dependency:copy-dependencies</goal></goals>
                  <properties>
                    <spark.version>${spark.version}</spark.version>
                    <spark.home>${spark.home}</spark.home>
                  </properties>
                  <noLog>true</noLog>
                  <quiet>true</quiet>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <argLine>${jvm.flags} ${spark.opens} -ea -Xmx1g</argLine>
              <environmentVariables>
                <SPARK_HOME>${spark.home}</SPARK_HOME>
                <SPARK_SCALA_VERSION>2.13</SPARK_SCALA_VERSION>
                <SPARK_LOCAL_IP>127.0.0.1</SPARK_LOCAL_IP>
              </environmentVariables>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <argLine>${jvm.flags} ${spark.opens} ${test.jvm} -ea -Xmx1g</argLine>
              <environmentVariables>
                <SPARK_HOME>${spark.home}</SPARK_HOME>
                <SPARK_LOCAL_IP>127.0.0.1</SPARK_LOCAL_IP>
              </environmentVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
