<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>3.0.0</version>
  </parent>
  <artifactId>kv</artifactId>
  <name>Balsa store</name>
  <description>A replicated key-value store that speaks the Redis protocol, with its Java client and the program balsa.</description>
  <properties>
    <module.name>io.balsa.kv</module.name>
    <!-- some test classes compute and some wait for elections -->
    <test.forks>2</test.forks>
    <!-- The longest tests are in the packages store and server. They begin first, so that no fork ends alone. -->
    <surefire.runOrder>reversealphabetical</surefire.runOrder>
    <!-- Only the optimising compiler uses the processor's SHA instructions; without it a password takes seconds. The
         directives keep it away from all other code, where it would take a third of the tests' CPU time. -->
    <test.digests.compiler>-XX:+UnlockDiagnosticVMOptions -XX:CompilerDirectivesFile=src/test/compilers.json -XX:-DisplayVMOutput</test.digests.compiler>
    <main.class>io.balsa.kv.cli.Main</main.class>
    <sbe.schema>src/main/sbe/kv.xml</sbe.schema>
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
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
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
      <!-- the slow tests have passwords -->
      <id>slow</id>
      <properties>
        <test.compiler>${test.digests.compiler}</test.compiler>
      </properties>
    </profile>
    <profile>
      <!-- includes the slow tests, with their passwords -->
      <id>system</id>
      <properties>
        <test.compiler>${test.digests.compiler}</test.compiler>
      </properties>
    </profile>
    <profile>
      <!-- the tests in clients/ start their nodes as the tests here do -->
      <id>clients</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <executions><execution><goals><goal>test-jar</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
