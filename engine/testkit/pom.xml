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
  <artifactId>testkit</artifactId>
  <name>Balsa test kit</name>
  <description>The simulator, the checkers and the contract suites that Balsa and its users test with.</description>
  <properties>
    <module.name>io.balsa.raft.testkit</module.name>
    <javadoc.sources>**/testkit/*.java,**/contract/*.java,**/linearizability/*.java,**/testkit/page/*.java,**/testkit/checks/*.java</javadoc.sources>
  </properties>

  <dependencies>
    <dependency><groupId>io.balsa</groupId><artifactId>engine</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <!-- the contract suites are JUnit tests -->
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>compile</scope></dependency>
    <!-- Planted bugs and fuzzers start tests. Surefire adds the launcher that fits a user's JUnit only if none is brought. -->
    <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>compile</scope><optional>true</optional></dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- the libraries that bin/see-raft runs with -->
      <id>see-raft</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <version>3.11.0</version>
            <executions>
              <execution>
                <phase>package</phase>
                <goals><goal>copy-dependencies</goal></goals>
                <configuration>
                  <excludeGroupIds>io.balsa,org.junit</excludeGroupIds>
                  <outputDirectory>${project.build.directory}/libraries</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
