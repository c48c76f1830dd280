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
  <artifactId>cli</artifactId>
  <name>Balsa command line</name>
  <description>What the programs balsa and mr share: options, commands and reports. No API: any part may change.</description>
  <properties>
    <module.name>io.balsa.cli</module.name>
  </properties>

  <dependencies>
    <dependency><groupId>io.balsa</groupId><artifactId>admin</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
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
