<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>3.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>engine-tests</artifactId>
  <name>Balsa engine tests</name>
  <description>The engine's tests that play in the test kit. No module waits for them.</description>
  <properties>
    <module.name>io.balsa.raft.tests</module.name>
    <test.compiler>${test.simulator.compiler}</test.compiler>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <profiles>
    <profile>
      <!-- without tests there is no jar of the engine's own tests, which find the pitfalls that are planted here -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.balsa</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.balsa</groupId><artifactId>harness</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.balsa</groupId><artifactId>engine</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
        <!-- the root pom does not manage this version, since that would change the ASM that ships with Chronicle -->
        <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>${asm.version}</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
