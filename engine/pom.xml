<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>3.0.0</version>
  </parent>
  <artifactId>engine</artifactId>
  <name>Balsa engine</name>
  <description>The Raft core, its runtime, and the ports for storage and transport.</description>
  <properties>
    <module.name>io.balsa.raft</module.name>
    <sbe.schema>src/main/sbe/raft.xml</sbe.schema>
    <javadoc.sources>io/balsa/raft/*.java,io/balsa/raft/spi/*.java,io/balsa/raft/core/Role.java</javadoc.sources>
  </properties>

  <dependencies>
    <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId></plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- for the module testkit, which plants pitfalls that these tests must find -->
            <id>tests</id>
            <goals><goal>test-jar</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Mutation testing of the core: mvn -Ppit verify -pl engine -DskipITs
           A run that kills too little fails.
           Expected survivors change nothing observable: shortcuts, doubled guards, values that are clamped or reset
           before their next use, and getters that only the shell calls. -->
      <id>pit</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>${pitest.version}</version>
            <dependencies>
              <dependency><groupId>org.pitest</groupId><artifactId>pitest-junit5-plugin</artifactId><version>${pitest-junit5.version}</version></dependency>
            </dependencies>
            <executions>
              <execution>
                <id>core</id>
                <phase>verify</phase>
                <goals><goal>mutationCoverage</goal></goals>
                <configuration>
                  <targetClasses><param>io.balsa.raft.core.*</param></targetClasses>
                  <targetTests><param>io.balsa.raft.core.*</param></targetTests>
                  <excludedTestClasses><param>io.balsa.raft.core.*Allocation*</param></excludedTestClasses>
                  <excludedMethods><param>hold</param><param>rowsHold</param></excludedMethods>
                  <mutators><mutator>STRONGER</mutator></mutators>
                  <jvmArgs><jvmArg>-ea</jvmArg></jvmArgs>
                  <threads>2</threads>
                  <outputFormats><format>CSV</format><format>HTML</format></outputFormats>
                  <timestampedReports>false</timestampedReports>
                  <failWhenNoMutations>true</failWhenNoMutations>
                  <mutationThreshold>95</mutationThreshold>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
