<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- No parent: its versions of Netty, JUnit and others would reach every project that imports this. -->
  <groupId>io.balsa</groupId>
  <artifactId>bom</artifactId>
  <version>3.0.0</version>
  <packaging>pom</packaging>
  <name>Balsa BOM</name>
  <description>The versions of Balsa's libraries, and of the Agrona, Aeron and Chronicle Queue that they are tested with.</description>
  <licenses>
    <license><name>Apache-2.0</name><url>https://www.apache.org/licenses/LICENSE-2.0</url></license>
  </licenses>

  <properties>
    <aeron.version>1.51.0</aeron.version>
    <agrona.version>2.7.2</agrona.version>
    <chronicle-queue.version>2026.4</chronicle-queue.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.balsa</groupId><artifactId>engine</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.balsa</groupId><artifactId>log-mmap</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.balsa</groupId><artifactId>transport-aeron</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.balsa</groupId><artifactId>transport-aeron-shaded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.balsa</groupId><artifactId>node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.balsa</groupId><artifactId>typed</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.balsa</groupId><artifactId>client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.balsa</groupId><artifactId>monitor</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.balsa</groupId><artifactId>admin</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.balsa</groupId><artifactId>cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.balsa</groupId><artifactId>testkit</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.balsa</groupId><artifactId>kv</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.balsa</groupId><artifactId>mapreduce</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.aeron</groupId><artifactId>aeron-client</artifactId><version>${aeron.version}</version></dependency>
      <dependency><groupId>io.aeron</groupId><artifactId>aeron-driver</artifactId><version>${aeron.version}</version></dependency>
      <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId><version>${agrona.version}</version></dependency>
      <!-- Only the queue: versions of Core, Bytes, Wire and Threads here would replace those that an
           application's own Chronicle Queue or Map is built on. -->
      <dependency><groupId>net.openhft</groupId><artifactId>chronicle-queue</artifactId><version>${chronicle-queue.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
      <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
      <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- repeats the root pom's profile -->
      <id>release</id>
      <properties>
        <balsa.repository>file://${maven.multiModuleProjectDirectory}/target/repository</balsa.repository>
        <altDeploymentRepository>release::${balsa.repository}</altDeploymentRepository>
        <deployAtEnd>true</deployAtEnd>
        <maven.install.skip>true</maven.install.skip>
      </properties>
    </profile>
  </profiles>
</project>
