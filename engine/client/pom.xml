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
  <artifactId>client</artifactId>
  <name>Balsa client</name>
  <description>A client of a Raft group that is no member of it, and the port at which members serve it.</description>
  <properties>
    <module.name>io.balsa.client</module.name>
    <!-- some test classes compute and some wait for elections -->
    <test.forks>2</test.forks>
    <!-- RedeployTest shows that a closed application is unloaded even with all of Chronicle's assertions on. -->
    <test.assertions>-ea</test.assertions>
    <sbe.schema>src/main/sbe/client.xml</sbe.schema>
  </properties>

  <dependencies>
    <dependency><groupId>io.balsa</groupId><artifactId>engine</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>transport-aeron</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId></plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- for the test that builds the example with a second Maven -->
          <systemPropertyVariables>
            <balsa.version>${project.version}</balsa.version>
            <outer.maven>${maven.home}</outer.maven>
            <outer.mode>offline=${settings.offline}</outer.mode>
            <outer.repository>${settings.localRepository}</outer.repository>
            <outer.settings>${session.request.userSettingsFile.path}</outer.settings>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- so that a build without tests (-Dmaven.test.skip) builds neither the kit nor a member -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.balsa</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.balsa</groupId><artifactId>harness</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.balsa</groupId><artifactId>typed</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.balsa</groupId><artifactId>monitor</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
