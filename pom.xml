<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.raftctl</groupId>
  <artifactId>raftctl-parent</artifactId>
  <version>0.3.0</version>
  <packaging>pom</packaging>
  <name>raftctl-parent</name>
  <description>A durable Raft cluster to run, script, break and see</description>
  <!-- docs/develop/building.md tells how to build, and why the build is as it is. -->

  <modules>
    <!-- A cluster for JUnit tests. -->
    <module>testing</module>
    <!-- The program, whose folders are beside this file. -->
    <module>raftctl.pom.xml</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The same sources give the same jar, byte for byte: every entry carries this time. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- The profile `quick` has a folder of its own, so that unchecked classes never count as checked. -->
    <build.folder>target</build.folder>
    <!-- Records hold byte arrays on purpose, and a doc comment may be nothing but its @throws. -->
    <errorprone.off>-Xep:ArrayRecordComponent:OFF -Xep:MissingSummary:OFF</errorprone.off>
    <!-- These checks find hazards in the product, but only make tests longer. -->
    <errorprone.off.tests>-Xep:NullAway:OFF -Xep:AddressSelection:OFF -Xep:JdkObsolete:OFF -Xep:StringCharset:OFF -Xep:StringSplitter:OFF -Xep:BadImport:OFF -Xep:RefactorSwitch:OFF -Xep:NonAtomicVolatileUpdate:OFF</errorprone.off.tests>
    <lint.verdict>-Werror</lint.verdict>
    <!-- -Pformat fixes the format; otherwise the build only checks it. -->
    <format.mode>check</format.mode>
    <format.phase>verify</format.phase>

    <errorprone.version>2.52.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
    <formatter.version>1.36.0</formatter.version>
    <junit.version>5.14.5</junit.version>
    <jspecify.version>1.0.1</jspecify.version>
  </properties>

  <build>
    <directory>${project.basedir}/${build.folder}</directory>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.4.2</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.1.4</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.21.0</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.7.0</version>
        <executions>
          <execution>
            <id>enforce</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.8.7,)</version>
                  <message>raftctl builds with Maven 3.8.7 or newer; this is ${maven.version}.</message>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[17,)</version>
                  <message>Maven itself must run on Java 17 or newer here; it runs on ${java.version}.</message>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- Finds a JDK 25 on this machine, whatever Java runs Maven; compiler, tests and formatter follow. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <!-- Maven prints the id if the goal fails. Its own message does not say what is missing. -->
            <id>needs a JDK 25: install one, or set JAVA25_HOME to its folder</id>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[25,26)</version>
              <useJdk>Never</useJdk>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.3.1</version>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <fork>true</fork>
          <proc>none</proc>
          <showWarnings>true</showWarnings>
          <parameters>false</parameters>
          <compilerArgs>
            <!-- The compiler ends before C2 would save time. This halves its time. -->
            <arg>-J-XX:TieredStopAtLevel=1</arg>
            <arg>-J-XX:+UseSerialGC</arg>
            <arg>-J-Xmn500m</arg>
          </compilerArgs>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The checks of our own code, unless -Dquick is given. -->
    <profile>
      <id>lint</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs>
                <!-- With the checks, the compiler runs long enough for C2, if that inlines little. -->
                <arg>-J-XX:InlineSmallCode=600</arg>
                <arg>-J-XX:FreqInlineSize=100</arg>
                <arg>-J-XX:MaxInlineLevel=6</arg>
                <arg>-J-XX:+UseSerialGC</arg>
                <arg>-J-Xms1g</arg>
                <arg>-J-Xmn500m</arg>
                <!-- No warnings about class files of libraries that name missing annotations. -->
                <arg>-Xlint:all,-classfile</arg>
                <arg>${lint.verdict}</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${errorprone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
            <executions>
              <execution>
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xplugin:ErrorProne ${errorprone.off} -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.raftctl</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <!-- Tests pass null on purpose, and frameworks fill their fields: no NullAway. -->
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <arg>-Xplugin:ErrorProne ${errorprone.off} ${errorprone.off.tests}</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <version>3.11.0</version>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>formatter</id>
                <phase>${format.phase}</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>com.google.googlejavaformat</groupId>
                      <artifactId>google-java-format</artifactId>
                      <version>${formatter.version}</version>
                      <classifier>all-deps</classifier>
                      <destFileName>google-java-format.jar</destFileName>
                    </artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}/tools</outputDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>3.6.3</version>
            <inherited>false</inherited>
            <executions>
              <execution>
                <id>format</id>
                <phase>${format.phase}</phase>
                <goals>
                  <goal>exec</goal>
                </goals>
                <configuration>
                  <executable>java</executable>
                  <arguments>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</argument>
                    <argument>--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</argument>
                    <argument>-XX:TieredStopAtLevel=1</argument>
                    <argument>-XX:+UseParallelGC</argument>
                    <argument>-cp</argument>
                    <argument>${project.build.directory}/tools/google-java-format.jar</argument>
                    <argument>${project.basedir}/src/build/Format.java</argument>
                    <argument>${format.mode}</argument>
                    <argument>${project.basedir}/src</argument>
                    <argument>${project.basedir}/testing/src</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- -Werror ends the compilation at the first warnings. This profile shows all, and does not fail. -->
    <profile>
      <id>warnings</id>
      <properties>
        <build.folder>target/warnings</build.folder>
        <lint.verdict>-XDwarnings</lint.verdict>
      </properties>
    </profile>

    <profile>
      <id>format</id>
      <properties>
        <format.mode>fix</format.mode>
        <format.phase>initialize</format.phase>
      </properties>
    </profile>

    <profile>
      <id>quick</id>
      <activation>
        <property>
          <name>quick</name>
        </property>
      </activation>
      <properties>
        <build.folder>target/quick</build.folder>
      </properties>
    </profile>
  </profiles>
</project>
