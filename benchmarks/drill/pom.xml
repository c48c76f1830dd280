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
  <artifactId>drill</artifactId>
  <name>Balsa drill</name>
  <description>Puts real processes under load and faults, and judges what their clients saw.</description>
  <properties>
    <module.name>io.balsa.benchmarks.drill</module.name>
    <!-- a program that runs from a checkout, with the unpublished harness -->
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.balsa</groupId><artifactId>benchmarks</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>kv</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>testkit</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>harness</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- the libraries that benchmarks/bin/drill runs with -->
      <id>drill</id>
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
                  <includeScope>runtime</includeScope>
                  <excludeGroupIds>io.balsa,org.junit,org.openjdk.jmh</excludeGroupIds>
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
