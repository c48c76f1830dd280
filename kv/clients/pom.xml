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
  <artifactId>kv-clients</artifactId>
  <name>Balsa store client tests</name>
  <description>Tests of the store with real client libraries of Redis. Built with -Pclients only.</description>
  <properties>
    <module.name>io.balsa.kv.clients</module.name>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- the libraries disagree on versions of what they share, and nothing here is shipped -->
    <enforcer.skip>true</enforcer.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.balsa</groupId><artifactId>kv</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>kv</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>harness</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.redisson</groupId><artifactId>redisson</artifactId><version>4.9.0</version><scope>test</scope></dependency>
    <dependency><groupId>redis.clients</groupId><artifactId>jedis</artifactId><version>8.0.2</version><scope>test</scope></dependency>
    <dependency><groupId>io.lettuce</groupId><artifactId>lettuce-core</artifactId><version>7.9.0.RELEASE</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.integration</groupId><artifactId>spring-integration-redis</artifactId><version>7.2.1</version><scope>test</scope></dependency>
    <dependency><groupId>org.springframework.session</groupId><artifactId>spring-session-data-redis</artifactId><version>4.2.0</version><scope>test</scope></dependency>
    <dependency><groupId>net.javacrumbs.shedlock</groupId><artifactId>shedlock-provider-redis-spring</artifactId><version>7.10.1</version><scope>test</scope></dependency>
    <dependency><groupId>com.bucket4j</groupId><artifactId>bucket4j_jdk17-lettuce</artifactId><version>8.19.0</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <!-- ProcessCluster finds the store's jar and launcher from there -->
        <configuration><workingDirectory>${project.basedir}/..</workingDirectory></configuration>
      </plugin>
    </plugins>
  </build>
</project>
