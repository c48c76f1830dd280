<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>3.0.0</version>
  </parent>
  <artifactId>transport-aeron</artifactId>
  <name>Balsa transport</name>
  <description>The messages between Raft members over UDP, with Aeron.</description>
  <properties>
    <module.name>io.balsa.aeron</module.name>
    <!-- the optimising compiler is what makes a round trip free of garbage -->
    <test.compiler/>
  </properties>

  <dependencies>
    <dependency><groupId>io.balsa</groupId><artifactId>engine</artifactId></dependency>
    <dependency><groupId>io.aeron</groupId><artifactId>aeron-client</artifactId></dependency>
    <dependency><groupId>io.aeron</groupId><artifactId>aeron-driver</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
  </dependencies>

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
