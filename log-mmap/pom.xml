<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>3.0.0</version>
  </parent>
  <artifactId>log-mmap</artifactId>
  <name>Balsa log</name>
  <description>The log, the snapshots and the vote of a Raft member on disk, with Chronicle Queue.</description>
  <properties>
    <module.name>io.balsa.mmap</module.name>
    <!-- most modules wait for these tests, and these for the disk -->
    <test.forks>2</test.forks>
    <sbe.schema>src/main/sbe/log.xml</sbe.schema>
    <!-- a tailer of the log reads it with the generated decoders -->
    <javadoc.sources>io/balsa/mmap/*.java,io/balsa/mmap/record/*.java</javadoc.sources>
  </properties>

  <dependencies>
    <dependency><groupId>io.balsa</groupId><artifactId>engine</artifactId></dependency>
    <dependency><groupId>net.openhft</groupId><artifactId>chronicle-queue</artifactId></dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope>
      <!-- Chronicle Queue brings it, in the version that the root pom manages -->
      <exclusions><exclusion><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId></plugin>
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
  </profiles>
</project>
