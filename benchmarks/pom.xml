<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>3.0.0</version>
  </parent>
  <artifactId>benchmarks</artifactId>
  <name>Balsa benchmarks</name>
  <description>Measures Balsa with JMH, and emulates hosts for the rig and the drill. It is not published.</description>
  <properties>
    <module.name>io.balsa.benchmarks</module.name>
    <!-- a program that runs from a checkout, with the unpublished harness -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <main.class>io.balsa.benchmarks.Main</main.class>
    <!-- what to run, see io.balsa.benchmarks.Main -->
    <bench.args/>
  </properties>

  <dependencies>
    <dependency><groupId>io.balsa</groupId><artifactId>engine</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>transport-aeron</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>log-mmap</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>node</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>typed</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>harness</artifactId></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>runtime</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource>
        <directory>../engine/node/bin</directory>
        <includes><include>jvm.args</include></includes>
        <targetPath>io/balsa/benchmarks</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <!-- Also without -Prig: benchmarks/bin/rig would take what is left there for a whole build. -->
        <artifactId>maven-clean-plugin</artifactId>
        <configuration><filesets><fileset><directory>rig/target</directory></fileset></filesets></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration><finalName>benchmarks</finalName></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- runs the benchmarks, as benchmarks/bin/jmh does; which of them, and how long, with -Dbench.args -->
      <id>bench</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution><id>sbe</id><phase>none</phase></execution>
              <execution>
                <id>bench</id>
                <phase>verify</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>java</executable>
                  <commandlineArgs>${jvm.flags} -Dbalsa.bench.dir=${project.build.directory} -jar ${project.build.directory}/benchmarks.jar ${bench.args}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
