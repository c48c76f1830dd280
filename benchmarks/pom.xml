<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>1.5.0</version>
  </parent>
  <artifactId>benchmarks</artifactId>
  <name>Balsa benchmarks</name>
  <description>Measures Balsa, alone and beside other engines. It is not published.</description>
  <properties>
    <module.name>io.balsa.benchmarks</module.name>
    <!-- a program that runs from a checkout, with the unpublished harness -->
    <maven.deploy.skip>true</maven.deploy.skip>
    <main.class>io.balsa.benchmarks.Main</main.class>
    <!-- what to run, see io.balsa.benchmarks.Main -->
    <bench.args/>
    <ratis.version>3.3.0</ratis.version>
  </properties>

  <dependencies>
    <dependency><groupId>io.balsa</groupId><artifactId>engine</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>transport-aeron</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>log-mmap</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>node</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>typed</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>harness</artifactId></dependency>
    <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>runtime</scope></dependency>

    <!-- The engines that Balsa is measured beside: "provided", so that neither the jar nor Balsa's own processes have them. -->
    <dependency><groupId>io.aeron</groupId><artifactId>aeron-cluster</artifactId><version>${aeron.version}</version><scope>provided</scope></dependency>
    <dependency>
      <groupId>com.alipay.sofa</groupId><artifactId>jraft-core</artifactId><version>1.4.1</version><scope>provided</scope>
      <exclusions>
        <!-- all of Netty, part of it in the scope "runtime", which would bring it into the jar; it needs these below -->
        <exclusion><groupId>io.netty</groupId><artifactId>netty-all</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>provided</scope></dependency>
    <dependency><groupId>org.jgroups</groupId><artifactId>jgroups-raft</artifactId><version>1.1.4.Final</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-netty</artifactId><version>${ratis.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version><scope>provided</scope></dependency>
    <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory></resource>
      <resource>
        <directory>../engine/node/bin</directory>
        <includes><include>jvm.args</include></includes>
        <targetPath>io/balsa/benchmarks</targetPath>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals><goal>shade</goal></goals>
            <configuration><finalName>benchmarks</finalName></configuration>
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
    <profile>
      <!-- lays out what benchmarks/bin/rig runs with: Balsa's own libraries, and those of the peers apart from them -->
      <id>rig</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <version>3.9.0</version>
            <executions>
              <execution>
                <id>own</id>
                <phase>package</phase>
                <goals><goal>copy-dependencies</goal></goals>
                <configuration>
                  <includeScope>runtime</includeScope>
                  <!-- benchmarks/bin/rig takes these from where they are compiled -->
                  <excludeGroupIds>io.balsa</excludeGroupIds>
                  <outputDirectory>${project.build.directory}/rig/own</outputDirectory>
                </configuration>
              </execution>
              <execution>
                <id>peers</id>
                <phase>package</phase>
                <goals><goal>copy-dependencies</goal></goals>
                <configuration>
                  <includeScope>provided</includeScope>
                  <outputDirectory>${project.build.directory}/rig/peers</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- runs the benchmarks, as benchmarks/bin/jmh does; which of them, and how long, with -Dbench.args -->
      <id>bench</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution><id>sbe</id><phase>none</phase></execution>
              <execution>
                <id>bench</id>
                <phase>verify</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <executable>java</executable>
                  <commandlineArgs>${jvm.flags} -Dbalsa.bench.dir=${project.build.directory} -jar ${project.build.directory}/benchmarks.jar ${bench.args}</commandlineArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
