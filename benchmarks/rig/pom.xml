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
  <artifactId>rig</artifactId>
  <name>Balsa rig</name>
  <description>Measures Balsa beside other engines. Built with -Prig only, and not published.</description>
  <properties>
    <module.name>io.balsa.benchmarks.rig</module.name>
    <!-- a program that runs from a checkout, with the unpublished harness -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <ratis.version>3.3.1</ratis.version>
  </properties>

  <dependencies>
    <dependency><groupId>io.balsa</groupId><artifactId>benchmarks</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>

    <!-- The engines that Balsa is measured beside: "provided", so that Balsa's own processes run without them. -->
    <dependency><groupId>io.aeron</groupId><artifactId>aeron-cluster</artifactId><version>${aeron.version}</version><scope>provided</scope></dependency>
    <dependency>
      <groupId>com.alipay.sofa</groupId><artifactId>jraft-core</artifactId><version>1.4.1</version><scope>provided</scope>
      <exclusions>
        <!-- all of Netty, part of it in the scope "runtime", which would bring it to Balsa's processes; it needs these below -->
        <exclusion><groupId>io.netty</groupId><artifactId>netty-all</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>provided</scope></dependency>
    <dependency><groupId>org.jgroups</groupId><artifactId>jgroups-raft</artifactId><version>1.1.6.Final</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-netty</artifactId><version>${ratis.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version><scope>provided</scope></dependency>
    <!-- the latest release of this part -->
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>3.3.0</version><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- lays out what benchmarks/bin/rig runs with: Balsa's own libraries, and those of the peers apart from them -->
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <id>own</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <!-- benchmarks/bin/rig takes these from where they are compiled -->
              <excludeGroupIds>io.balsa</excludeGroupIds>
              <outputDirectory>${project.build.directory}/own</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>peers</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>provided</includeScope>
              <outputDirectory>${project.build.directory}/peers</outputDirectory>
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
      </dependencies>
    </profile>
  </profiles>
</project>
