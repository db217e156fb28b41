<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftctl</groupId>
    <artifactId>raftctl-parent</artifactId>
    <version>0.3.0</version>
  </parent>

  <artifactId>raftctl-testing</artifactId>
  <name>raftctl-testing</name>
  <description>A raftctl cluster for JUnit tests</description>

  <properties>
    <!-- The jar runs in the tests of other projects, on their Java. -->
    <maven.compiler.release>17</maven.compiler.release>
    <!-- -Dtest=NAME names a test of the program, which this module does not have. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
  </properties>

  <!-- Provided, because the tests that use the jar choose the version of JUnit. -->
  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <version>${junit.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- package-info names an annotation of a library that the jar does not need. -->
          <excludes>
            <exclude>**/package-info.class</exclude>
          </excludes>
          <archive>
            <addMavenDescriptor>false</addMavenDescriptor>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
