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
  <artifactId>distribution</artifactId>
  <name>Balsa distribution</name>
  <description>The store and MapReduce as one tar.gz, with files for systemd, Kubernetes and monitoring.</description>
  <properties>
    <module.name>io.balsa.deploy</module.name>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <!-- The plain jars, so that this module is built after them: the runnable ones exist only from "package" on. -->
  <dependencies>
    <dependency><groupId>io.balsa</groupId><artifactId>kv</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>mapreduce</artifactId><version>${project.version}</version></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><skipIfEmpty>true</skipIfEmpty></configuration>
      </plugin>
      <plugin>
        <!-- Adapts the pages to the archive, which has its own layout and no sources. -->
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>manual</id>
            <phase>prepare-package</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <property name="manual" location="${project.build.directory}/manual"/>
                <delete dir="${manual}"/>
                <copy todir="${manual}"><fileset dir="${project.basedir}/../.." includes="LICENSE *.md docs/**"/></copy>
                <replace dir="${manual}" includes="docs/*.md" encoding="UTF-8">
                  <replacefilter token="](../kv/deploy/monitoring/" value="](../share/monitoring/"/>
                  <replacefilter token="](../engine/node/bin/jvm.args" value="](../bin/jvm.args"/>
                  <replacefilter token="`mapreduce/bin`" value="`bin`"/>
                </replace>
                <replaceregexp flags="g" encoding="UTF-8" replace="\1 (`\2` in the sources)"
                    match="\[([^\[\]]+)\]\((?:\.\./)?((?:benchmarks|engine|kv|log-mmap|mapreduce|transport-aeron)/[^)]*)\)">
                  <fileset dir="${manual}" includes="**/*.md"/>
                </replaceregexp>
                <replaceregexp flags="g" encoding="UTF-8" match="(`[^`]+`) \(\1 " replace="\1 (">
                  <fileset dir="${manual}" includes="**/*.md"/>
                </replaceregexp>
                <replaceregexp file="${manual}/README.md" flags="g" encoding="UTF-8"
                    match="(kv|mapreduce)/bin/" replace="bin/"/>
                <replace file="${manual}/README.md" encoding="UTF-8">
                  <replacefilter token="JDK 25 or newer, and Maven 3.10 or newer" value="and a JRE 25 or newer"/>
                  <replacefilter token="   # any node" value="# any node"/>
                  <replacefilter token="builds on first use, " value=""/>
                  <replacefilter token="## Test it" value="## Test it in a checkout"/>
                  <replacefilter token="this checkout" value="a checkout"/>
                </replace>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>single</goal></goals>
            <configuration>
              <descriptors><descriptor>src/assembly/distribution.xml</descriptor></descriptors>
              <finalName>balsa-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <distribution>${project.build.directory}/balsa-${project.version}.tar.gz</distribution>
            <balsa.version>${project.version}</balsa.version>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The archive goes beside the root pom, where it keeps its name. This module's own jar and pom serve only tests. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-deploy-plugin</artifactId>
            <executions>
              <execution>
                <id>archive</id>
                <phase>deploy</phase>
                <goals><goal>deploy-file</goal></goals>
                <configuration>
                  <url>${balsa.repository}</url>
                  <file>${project.build.directory}/balsa-${project.version}.tar.gz</file>
                  <groupId>io.balsa</groupId>
                  <artifactId>balsa</artifactId>
                  <version>${project.version}</version>
                  <packaging>tar.gz</packaging>
                  <generatePom>false</generatePom>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency>
          <!-- generated by the Kubernetes project from its OpenAPI schema -->
          <groupId>io.kubernetes</groupId><artifactId>client-java-api</artifactId><version>28.0.0</version><scope>test</scope>
          <!-- It takes the newer Jackson of typed, which refuses a mix of versions, and MapReduce's commons-lang3. -->
          <exclusions>
            <exclusion><groupId>com.fasterxml.jackson.core</groupId><artifactId>*</artifactId></exclusion>
            <exclusion><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId></exclusion>
          </exclusions>
        </dependency>
        <!-- The manual is checked here, where all programs that it describes are built. -->
        <dependency><groupId>io.balsa</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.balsa</groupId><artifactId>harness</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.balsa</groupId><artifactId>typed</artifactId><scope>test</scope></dependency>
        <dependency>
          <groupId>io.balsa</groupId><artifactId>benchmarks</artifactId><version>${project.version}</version><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
          <groupId>io.balsa</groupId><artifactId>drill</artifactId><version>${project.version}</version><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <!-- With these modules, the tests of all others are compiled before TestKindsTest reads them. -->
        <dependency><groupId>io.balsa</groupId><artifactId>transport-aeron-shaded</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
        <dependency><groupId>io.balsa</groupId><artifactId>engine-tests</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope></dependency>
        <dependency>
          <groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope>
          <exclusions><exclusion><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.commonmark</groupId><artifactId>commonmark</artifactId><version>0.33.0</version><scope>test</scope></dependency>
        <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>2.7</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- CommandsTest then parses the manual's commands of the rig, and TestKindsTest reads the rig's tests. -->
      <id>rig</id>
      <dependencies>
        <dependency>
          <groupId>io.balsa</groupId><artifactId>rig</artifactId><version>${project.version}</version><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration><systemPropertyVariables><rig.built>true</rig.built></systemPropertyVariables></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
