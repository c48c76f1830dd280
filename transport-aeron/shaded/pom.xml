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
  <artifactId>transport-aeron-shaded</artifactId>
  <name>Balsa transport, shaded</name>
  <description>The transport with a relocated Aeron, in place of transport-aeron for applications that have their own Aeron.</description>
  <properties>
    <!-- the name of the module that it replaces, so that "requires" fits both -->
    <module.name>io.balsa.aeron</module.name>
    <!-- the Aeron of the application in ShadedJarIT -->
    <own.aeron.version>1.47.0</own.aeron.version>
    <own.aeron.folder>${project.build.directory}/aeron-${own.aeron.version}</own.aeron.folder>
  </properties>

  <dependencies>
    <dependency><groupId>io.balsa</groupId><artifactId>engine</artifactId></dependency>
    <!-- Optional, so that it and its Aeron reach an application only inside the jar. -->
    <dependency><groupId>io.balsa</groupId><artifactId>transport-aeron</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-nop</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <resources>
      <resource><directory>src/main/resources</directory><filtering>true</filtering></resource>
    </resources>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <!-- A second build would otherwise start from the shaded jar, and keep its old classes. -->
        <configuration><forceCreation>true</forceCreation></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <!-- The parent's settings make runnable jars. -->
        <configuration combine.self="override">
          <createDependencyReducedPom>false</createDependencyReducedPom>
          <artifactSet>
            <!-- Agrona stays shared, since Balsa's API names its types. -->
            <includes>
              <include>io.balsa:transport-aeron</include>
              <include>io.aeron:aeron-client</include>
              <include>io.aeron:aeron-driver</include>
            </includes>
          </artifactSet>
          <relocations>
            <!-- LibraryVersions recognizes this jar by the package. -->
            <relocation><pattern>io.aeron</pattern><shadedPattern>io.balsa.aeron.internal.shaded</shadedPattern></relocation>
          </relocations>
          <filters>
            <filter>
              <!-- Files such as low-latency.properties would hide those of the application's driver. -->
              <artifact>io.aeron:*</artifact>
              <includes><include>io/aeron/**</include></includes>
            </filter>
            <filter>
              <artifact>io.balsa:transport-aeron</artifact>
              <excludes><exclude>META-INF/MANIFEST.MF</exclude><exclude>META-INF/LICENSE</exclude></excludes>
            </filter>
          </filters>
        </configuration>
        <executions><execution><goals><goal>shade</goal></goals></execution></executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <!-- This follows the compiler, so only the jars of sources and Javadoc see them. -->
            <id>transport-sources</id>
            <phase>package</phase>
            <goals><goal>add-source</goal></goals>
            <configuration><sources><source>../src/main/java</source></sources></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-source-plugin</artifactId>
        <!-- The notice speaks of Aeron, whose sources are not in that jar. -->
        <configuration><excludeResources>true</excludeResources></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <!-- The lint reads these pages in transport-aeron. -->
          <skip>${attachments.skip}</skip>
          <additionalDependencies combine.self="override"/>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- The test itself runs with the plain transport, and gives the jar to the processes that it starts. -->
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <systemPropertyVariables>
            <shaded.jar>${project.build.directory}/${project.build.finalName}.jar</shaded.jar>
            <own.aeron.version>${own.aeron.version}</own.aeron.version>
            <own.aeron.folder>${own.aeron.folder}</own.aeron.folder>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- so that a build without tests (-Dmaven.test.skip) needs neither a member nor a second Aeron -->
      <id>tests</id>
      <activation><property><name>!maven.test.skip</name></property></activation>
      <dependencies>
        <dependency><groupId>io.balsa</groupId><artifactId>harness</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.balsa</groupId><artifactId>typed</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.balsa</groupId><artifactId>client</artifactId><scope>test</scope></dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <version>3.11.0</version>
            <executions>
              <execution>
                <id>own-aeron</id>
                <phase>pre-integration-test</phase>
                <goals><goal>copy</goal></goals>
                <configuration>
                  <outputDirectory>${own.aeron.folder}</outputDirectory>
                  <artifactItems>
                    <artifactItem><groupId>io.aeron</groupId><artifactId>aeron-client</artifactId><version>${own.aeron.version}</version></artifactItem>
                    <artifactItem><groupId>io.aeron</groupId><artifactId>aeron-driver</artifactId><version>${own.aeron.version}</version></artifactItem>
                  </artifactItems>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
