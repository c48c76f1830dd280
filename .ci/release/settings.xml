<?xml version="1.0" encoding="UTF-8"?>
<!-- Lets the examples take Balsa from the release in target/repository: see docs/release.md. -->
<settings xmlns="http://maven.apache.org/SETTINGS/1.0.0">
  <profiles>
    <profile>
      <id>local-release</id>
      <repositories>
        <repository>
          <id>local-release</id>
          <url>file://${maven.multiModuleProjectDirectory}/target/repository</url>
          <releases><checksumPolicy>fail</checksumPolicy></releases>
        </repository>
      </repositories>
    </profile>
  </profiles>
  <activeProfiles><activeProfile>local-release</activeProfile></activeProfiles>
</settings>
