<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.raftctl</groupId>
  <artifactId>raftctl</artifactId>
  <version>0.8.0</version>
  <name>raftctl</name>
  <description>A durable Raft cluster to run, script, break and see</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>
  <!-- docs/develop/building.md tells how to build, and why the build is as it is. -->

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- The same sources give the same jar, byte for byte: every entry carries this time. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- The profile `lint` has a folder of its own, so that unchecked classes never count as checked. -->
    <build.folder>target</build.folder>
    <!-- Records hold byte arrays on purpose, and a doc comment may be nothing but its @throws. -->
    <errorprone.off>-Xep:ArrayRecordComponent:OFF -Xep:MissingSummary:OFF</errorprone.off>
    <!-- These checks find hazards in the product, but only make tests longer. -->
    <errorprone.off.tests>-Xep:NullAway:OFF -Xep:AddressSelection:OFF -Xep:JdkObsolete:OFF -Xep:StringCharset:OFF -Xep:StringSplitter:OFF -Xep:BadImport:OFF -Xep:RefactorSwitch:OFF -Xep:NonAtomicVolatileUpdate:OFF</errorprone.off.tests>
    <lint.verdict>-Werror</lint.verdict>
    <!-- -Plint checks the format, and -Pformat fixes it. -->
    <format.mode>check</format.mode>
    <format.phase>none</format.phase>

    <!-- The tags of the tests that are left out. The profiles `long` and `quick` change them. -->
    <without.long>long</without.long>
    <without.slow/>
    <!-- With the long tests, these have a run of their own, unless -Dtest names a test. -->
    <without.cpu-bound/>
    <!-- With `full`, tests that try many cases try more. See the class Depth. -->
    <raftctl.depth>usual</raftctl.depth>
    <skipTests>false</skipTests>
    <!-- Failsafe ignores -DskipTests by itself. -->
    <skipITs>${skipTests}</skipITs>
    <skip.unit>${skipTests}</skip.unit>
    <skip.cpu-bound>true</skip.cpu-bound>
    <test.processes>3</test.processes>
    <skip.without-bypass>true</skip.without-bypass>
    <!-- For the compilers, the formatter and the tests: huge pages on Linux, and no verification of classes. With
         the default sizes, classes and compiled code would cause full collections. An object that survives one
         collection usually lives long, so it is promoted early. .mvn/jvm.config tunes Maven's own Java in a
         similar way, and hides the warnings of the SBOM's validator about CycloneDX's schema. -->
    <jvm.options>-XX:VMOptionsFile=${project.basedir}/src/build/jvm.options</jvm.options>
    <!-- The locale is the one that the program sets at its start. Java would warn that Byte Buddy uses Unsafe,
         and SLF4J that the tests' libraries have no logger. -->
    <jvm.tests>"${jvm.options}" -Xshare:auto --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -Dslf4j.internal.verbosity=ERROR -Duser.language=en -Duser.country=US -Draftctl.basedir="${project.basedir}" -Draftctl.depth=${raftctl.depth}</jvm.tests>
    <!-- Most tests end before C2 would save time. The JDK reads http.keepAlive at the first connection of a
         process, which may be one of a test. The number of the process decides on its ports. -->
    <jvm.short-tests>${jvm.tests} -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=3 -XX:+UseSerialGC -Dhttp.keepAlive=false -Draftctl.fork=${surefire.forkNumber}</jvm.short-tests>

    <generated>${project.build.directory}/generated-sources</generated>
    <raftctl.jar>${project.basedir}/dist/raftctl.jar</raftctl.jar>
    <raftctl.launcher>${project.basedir}/dist/raftctl</raftctl.launcher>

    <grpc.version>1.86.0</grpc.version>
    <netty.version>4.2.22.Final</netty.version>
    <protobuf.version>4.37.1</protobuf.version>
    <picocli.version>4.7.7</picocli.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <formatter.version>2.0.0</formatter.version>
    <junit.version>6.1.3</junit.version>
    <jspecify.version>1.0.1</jspecify.version>
    <surefire.version>3.7.0</surefire.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- Netty reads all bytes from the network, and gRPC is slow to ask for its security releases. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- Newer than the one gRPC asks for: 4.36 no longer touches Unsafe, so the JDK prints no warning. -->
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-netty</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-services</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java-util</artifactId>
    </dependency>
    <!-- Part of protobuf-java-util. -->
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <version>2.15.0</version>
    </dependency>
    <dependency>
      <groupId>com.grack</groupId>
      <artifactId>nanojson</artifactId>
      <version>1.10</version>
    </dependency>
    <!-- The jar gets classes that are compiled from the sources of this version (see picocli-sources). -->
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
      <version>${picocli.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline</artifactId>
      <version>4.7.1</version>
    </dependency>
    <!-- The byte-order marks of text files. -->
    <dependency>
      <groupId>commons-io</groupId>
      <artifactId>commons-io</artifactId>
      <version>2.22.0</version>
    </dependency>
    <!-- The configuration files of etcd. -->
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
      <version>3.2</version>
    </dependency>
    <!-- Persistent maps: the state of the store at an index, without stopping the writes. -->
    <dependency>
      <groupId>org.pcollections</groupId>
      <artifactId>pcollections</artifactId>
      <version>5.0.0</version>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
      <version>2.2.2</version>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-core</artifactId>
      <version>1.10.0</version>
    </dependency>
    <dependency>
      <groupId>io.prometheus</groupId>
      <artifactId>prometheus-metrics-exposition-textformats</artifactId>
      <version>1.10.0</version>
    </dependency>
    <!-- Issues certificates, reads PEM files, and hashes passwords. -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <version>1.87</version>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
    </dependency>

    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <version>3.27.7</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <version>1.5.1</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.seleniumhq.selenium</groupId>
      <artifactId>selenium-chrome-driver</artifactId>
      <version>4.55.0</version>
      <scope>test</scope>
    </dependency>
    <!-- Runs tests of mutants in separate processes. -->
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.lincheck</groupId>
      <artifactId>lincheck</artifactId>
      <version>3.7</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.java-websocket</groupId>
          <artifactId>Java-WebSocket</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <directory>${project.basedir}/${build.folder}</directory>
    <!-- The input of the shade plugin. It has no libraries, so it must not look like the program. -->
    <finalName>classes-only</finalName>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <outputDirectory>${project.build.directory}/maven-archiver</outputDirectory>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>enforce</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>raftctl builds with Maven 3.10 or newer; this is ${maven.version}.</message>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Maven runs on Java ${java.version}; set JAVA_HOME to a JDK 25.</message>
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
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <version>5.1.14</version>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
            <configuration>
              <protoc>${protobuf.version}</protoc>
              <sourceDirectories>
                <sourceDirectory>${project.basedir}/proto</sourceDirectory>
              </sourceDirectories>
              <outputDirectory>${generated}/protobuf</outputDirectory>
              <plugins>
                <plugin kind="binary-maven">
                  <groupId>io.grpc</groupId>
                  <artifactId>protoc-gen-grpc-java</artifactId>
                  <version>${grpc.version}</version>
                  <options>@generated=omit</options>
                </plugin>
              </plugins>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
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
          <!-- picocli's class files are of Java 5's format, which no AOT cache holds; so we compile its sources. -->
          <execution>
            <id>picocli-sources</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>info.picocli</groupId>
                  <artifactId>picocli</artifactId>
                  <version>${picocli.version}</version>
                  <classifier>sources</classifier>
                  <includes>picocli/*.java</includes>
                  <outputDirectory>${generated}/picocli</outputDirectory>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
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
                <argument>${jvm.options}</argument>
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
            <!-- Without an AOT cache, Java would generate a class for each concatenation of strings. -->
            <arg>-XDstringConcat=inline</arg>
            <!-- The compiler ends before C2 would save time. This halves its time. -->
            <arg>-J-XX:TieredStopAtLevel=1</arg>
            <arg>-J-XX:+UseSerialGC</arg>
            <arg>-J-Xms1g</arg>
            <arg>-J-Xmn500m</arg>
            <arg>-J${jvm.options}</arg>
          </compilerArgs>
        </configuration>
        <executions>
          <!-- Generated code and picocli, before our own code, which uses them. They are compiled without checks. -->
          <execution>
            <id>others</id>
            <phase>process-sources</phase>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <compileSourceRoots>
                <compileSourceRoot>${generated}/protobuf</compileSourceRoot>
                <compileSourceRoot>${generated}/picocli</compileSourceRoot>
              </compileSourceRoots>
              <compilerArgs combine.self="override">
                <arg>-J-XX:TieredStopAtLevel=1</arg>
                <arg>-J-XX:+UseSerialGC</arg>
                <arg>-J-Xms1g</arg>
                <arg>-J-Xmn500m</arg>
                <arg>-J${jvm.options}</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.self="override"/>
              <showWarnings>false</showWarnings>
            </configuration>
          </execution>
          <execution>
            <id>default-compile</id>
            <configuration>
              <!-- The generated code is a source root too, so that IDEs find it. It is compiled above. -->
              <compileSourceRoots>
                <compileSourceRoot>${project.build.sourceDirectory}</compileSourceRoot>
              </compileSourceRoots>
              <excludes>
                <exclude>io/raftctl/Launch.java</exclude>
                <exclude>io/raftctl/system/JavaSearch.java</exclude>
                <exclude>io/raftctl/system/SecondJava.java</exclude>
              </excludes>
            </configuration>
          </execution>
          <!-- The only classes that an old Java can run. They come after our own code, because Launch calls Main. -->
          <execution>
            <id>launch</id>
            <phase>compile</phase>
            <goals>
              <goal>compile</goal>
            </goals>
            <configuration>
              <release>8</release>
              <includes>
                <include>io/raftctl/Launch.java</include>
                <include>io/raftctl/system/JavaSearch.java</include>
                <include>io/raftctl/system/SecondJava.java</include>
              </includes>
              <compilerArgs combine.self="override">
                <arg>-Xlint:all,-options</arg>
                <arg>-Werror</arg>
                <arg>-J-XX:TieredStopAtLevel=1</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.self="override"/>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire.version}</version>
        <configuration>
          <trimStackTrace>false</trimStackTrace>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludedGroups>end-to-end,${without.cpu-bound},${without.slow},${without.long}</excludedGroups>
              <argLine>${jvm.short-tests}</argLine>
              <!-- These tests wait half of the time, but each further process loads and compiles the same classes. -->
              <forkCount>${test.processes}</forkCount>
              <environmentVariables>
                <RAFTCTL_BASE_PORT>7${surefire.forkNumber}01</RAFTCTL_BASE_PORT>
              </environmentVariables>
              <skipTests>${skip.unit}</skipTests>
            </configuration>
          </execution>
          <!-- The long simulations and searches run long enough for C2. They share one process, and so its compiled code. -->
          <execution>
            <id>cpu-bound</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <excludedGroups>!cpu-bound,${without.long}</excludedGroups>
              <argLine>${jvm.tests} -XX:+UseParallelGC -Xmn1g -XX:InlineSmallCode=600 -XX:FreqInlineSize=100 -XX:MaxInlineLevel=6</argLine>
              <properties>
                <configurationParameters>
                  junit.jupiter.execution.parallel.enabled=true
                  junit.jupiter.execution.parallel.mode.classes.default=concurrent
                </configurationParameters>
              </properties>
              <skipTests>${skip.cpu-bound}</skipTests>
            </configuration>
          </execution>
          <!-- The tests of the protocols once more, with all messages passing through grpc-java. -->
          <execution>
            <id>without-bypass</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <includes>
                <include>io/raftctl/server/connection/*Test.java</include>
                <include>io/raftctl/server/etcd/*Test.java</include>
                <include>io/raftctl/server/grpc/SubmitStreamTest.java</include>
                <include>io/raftctl/transport/grpc/Peer*Test.java</include>
              </includes>
              <excludes>
                <!-- grpc-java takes no message in pieces. -->
                <exclude>**/MessagePiecesTest.java</exclude>
              </excludes>
              <groups>!end-to-end</groups>
              <excludedGroups>long</excludedGroups>
              <environmentVariables>
                <RAFTCTL_GRPC_BYPASS>off</RAFTCTL_GRPC_BYPASS>
              </environmentVariables>
              <reportNameSuffix>without-bypass</reportNameSuffix>
              <argLine>${jvm.short-tests}</argLine>
              <forkCount>4</forkCount>
              <skipTests>${skip.without-bypass}</skipTests>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- The end-to-end tests, which start the packaged jar through the launcher. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>${surefire.version}</version>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <includes>
            <include>**/*EndToEndTest.java</include>
          </includes>
          <excludedGroups>!end-to-end,${without.long}</excludedGroups>
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <argLine>${jvm.short-tests}</argLine>
          <trimStackTrace>false</trimStackTrace>
          <!-- Three processes, as most tests wait for elections and time limits half of the time. Each has
               ports of its own for local clusters. -->
          <forkCount>3</forkCount>
          <!-- The tests of torture are the longest, and must not be the last. -->
          <runOrder>reversealphabetical</runOrder>
          <environmentVariables>
            <RAFTCTL_BASE_PORT>7${surefire.forkNumber}01</RAFTCTL_BASE_PORT>
            <XDG_CACHE_HOME>${project.basedir}/target/launcher-caches</XDG_CACHE_HOME>
          </environmentVariables>
          <systemPropertyVariables>
            <raftctl.jar>${raftctl.jar}</raftctl.jar>
            <raftctl.launcher>${raftctl.launcher}</raftctl.launcher>
            <raftctl.excludedTag>${without.long}</raftctl.excludedTag>
          </systemPropertyVariables>
        </configuration>
      </plugin>

      <!-- The jar that holds all libraries, as an artifact without dependencies. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <executions>
          <execution>
            <id>default-install</id>
            <configuration>
              <skip>true</skip>
            </configuration>
          </execution>
          <execution>
            <id>program</id>
            <phase>install</phase>
            <goals>
              <goal>install-file</goal>
            </goals>
            <configuration>
              <file>${raftctl.jar}</file>
              <groupId>${project.groupId}</groupId>
              <artifactId>${project.artifactId}</artifactId>
              <version>${project.version}</version>
              <packaging>jar</packaging>
            </configuration>
          </execution>
          <!-- The launcher names its start-up caches by this hash. -->
          <execution>
            <id>hash</id>
            <phase>install</phase>
            <goals>
              <goal>install-file</goal>
            </goals>
            <configuration>
              <file>${raftctl.jar}.sha256</file>
              <groupId>${project.groupId}</groupId>
              <artifactId>${project.artifactId}</artifactId>
              <version>${project.version}</version>
              <packaging>jar.sha256</packaging>
              <generatePom>false</generatePom>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- The libraries with their versions, for vulnerability scanners. An offline build skips it. -->
      <plugin>
        <groupId>org.cyclonedx</groupId>
        <artifactId>cyclonedx-maven-plugin</artifactId>
        <version>2.9.3</version>
        <executions>
          <execution>
            <phase>prepare-package</phase>
            <goals>
              <goal>makeBom</goal>
            </goals>
            <configuration>
              <projectType>application</projectType>
              <outputFormat>json</outputFormat>
              <outputName>raftctl.cdx</outputName>
              <skipAttach>true</skipAttach>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/raftctl.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <filters>
                <!-- Only what certificates, keys and passwords need: the rest is four times as large. -->
                <filter>
                  <artifact>org.bouncycastle:*</artifact>
                  <includes>
                    <include>META-INF/**</include>
                    <include>org/bouncycastle/asn1/**</include>
                    <include>org/bouncycastle/cert/*</include>
                    <include>org/bouncycastle/cert/jcajce/**</include>
                    <include>org/bouncycastle/cms/CMSException*</include>
                    <include>org/bouncycastle/crypto/*</include>
                    <include>org/bouncycastle/crypto/generators/*BCrypt*</include>
                    <include>org/bouncycastle/internal/**</include>
                    <include>org/bouncycastle/jcajce/io/**</include>
                    <include>org/bouncycastle/jcajce/util/**</include>
                    <include>org/bouncycastle/openssl/*</include>
                    <include>org/bouncycastle/openssl/jcajce/JcaPEMKeyConverter*</include>
                    <include>org/bouncycastle/operator/**</include>
                    <include>org/bouncycastle/pkcs/*</include>
                    <include>org/bouncycastle/util/**</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/*.SF</exclude>
                    <exclude>META-INF/*.DSA</exclude>
                    <exclude>META-INF/*.RSA</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <!-- third-party-licenses.txt has each of these once. -->
                    <exclude>META-INF/LICENSE*</exclude>
                    <exclude>META-INF/NOTICE*</exclude>
                    <exclude>module-info.class</exclude>
                    <!-- No used class refers to these, and each entry of the jar delays every command. -->
                    <exclude>META-INF/versions/**</exclude>
                    <exclude>com/google/api/**</exclude>
                    <exclude>com/google/apps/**</exclude>
                    <exclude>com/google/cloud/**</exclude>
                    <exclude>com/google/longrunning/**</exclude>
                    <exclude>com/google/rpc/**</exclude>
                    <exclude>com/google/shopping/**</exclude>
                    <exclude>com/google/type/**</exclude>
                    <exclude>com/google/common/cache/**</exclude>
                    <exclude>com/google/common/graph/**</exclude>
                    <exclude>com/google/common/reflect/**</exclude>
                    <exclude>google/**</exclude>
                    <exclude>io/grpc/binarylog/**</exclude>
                    <exclude>io/grpc/channelz/**</exclude>
                    <exclude>io/netty/handler/codec/compression/**</exclude>
                    <exclude>io/netty/handler/codec/socks*/**</exclude>
                    <exclude>io/netty/handler/codec/spdy/**</exclude>
                    <exclude>io/netty/handler/codec/http/multipart/**</exclude>
                    <exclude>io/netty/handler/codec/http/websocketx/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE</resource>
                  <file>${project.basedir}/LICENSE</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/NOTICE</resource>
                  <file>${project.basedir}/dist/third-party-licenses.txt</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/sbom/raftctl.cdx.json</resource>
                  <file>${project.build.directory}/raftctl.cdx.json</file>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/io.netty.versions.properties</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>io.raftctl.Launch</mainClass>
                  <manifestEntries>
                    <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                  </manifestEntries>
                </transformer>
              </transformers>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <!-- Last, so that within the package phase it runs after shade. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <!-- protoc keeps the code of removed messages, so a change in proto/ deletes all generated code. -->
          <execution>
            <id>contracts</id>
            <phase>initialize</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:unless="ant:unless">
                <property name="state" location="${project.build.directory}"/>
                <fileset id="contracts" dir="${project.basedir}/proto" includes="**/*.proto"/>
                <pathconvert property="contract.names" refid="contracts" pathsep=" "/>
                <mkdir dir="${state}"/>
                <concat destfile="${state}/contracts.now" fixlastline="true" encoding="UTF-8" outputencoding="UTF-8">
                  <fileset refid="contracts"/>
                  <footer>${contract.names}</footer>
                </concat>
                <condition property="contracts.same">
                  <filesmatch file1="${state}/contracts.now" file2="${state}/contracts.known"/>
                </condition>
                <delete unless:set="contracts.same" dir="${generated}/protobuf" quiet="true"/>
                <delete unless:set="contracts.same" dir="${state}/protobuf-maven-plugin" quiet="true"/>
                <move file="${state}/contracts.now" tofile="${state}/contracts.known" overwrite="true" quiet="true"/>
              </target>
            </configuration>
          </execution>
          <!-- The version and the commit, for `raftctl version`. Without .git the commit is "unknown". -->
          <execution>
            <id>commit</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:if="ant:if">
                <available property="git.here" file="${project.basedir}/.git"/>
                <exec executable="git" dir="${project.basedir}" if:set="git.here" failifexecutionfails="false"
                      outputproperty="git.out" errorproperty="git.err" resultproperty="git.exit">
                  <arg line="describe --always --dirty --abbrev=12 --exclude=*"/>
                </exec>
                <condition property="git.commit" value="${git.out}" else="unknown">
                  <equals arg1="${git.exit}" arg2="0"/>
                </condition>
                <mkdir dir="${project.build.outputDirectory}/io/raftctl"/>
                <echo file="${project.build.outputDirectory}/io/raftctl/build.properties"
                      message="version=${project.version}&#10;commit=${git.commit}&#10;"/>
              </target>
            </configuration>
          </execution>
          <!-- Renamed, because a running node may still read the old jar, and a first run may wait for the new one.
               An equal jar stays, because its start-up caches fit only its modification time. -->
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:unless="ant:unless">
                <property name="built" location="${project.build.directory}/raftctl.jar"/>
                <condition property="jar.same">
                  <and>
                    <filesmatch file1="${built}" file2="${raftctl.jar}"/>
                    <available file="${raftctl.jar}.sha256"/>
                  </and>
                </condition>
                <sequential unless:set="jar.same">
                  <checksum file="${built}" algorithm="SHA-256" format="MD5SUM" fileext=".sha256" forceoverwrite="true"/>
                  <move file="${built}" tofile="${raftctl.jar}" overwrite="true" force="true"/>
                  <move file="${built}.sha256" tofile="${raftctl.jar}.sha256" overwrite="true" force="true"/>
                </sequential>
                <!-- The launcher compares the sources with the time of the hash. -->
                <touch file="${raftctl.jar}.sha256"/>
              </target>
            </configuration>
          </execution>
          <!-- One command installs the program and its JUnit extension, which is the project in testing/. -->
          <execution>
            <id>extension</id>
            <phase>install</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:if="ant:if">
                <exec executable="${maven.home}/bin/mvn" dir="${project.basedir}/testing" failonerror="true">
                  <arg value="--offline" if:true="${settings.offline}"/>
                  <arg value="-Dmaven.repo.local=${settings.localRepository}"/>
                  <arg line="-B -q -DskipTests install"/>
                </exec>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The checks of our own code: mvn -Plint test-compile. -->
    <profile>
      <id>lint</id>
      <properties>
        <build.folder>target/lint</build.folder>
        <format.phase>initialize</format.phase>
      </properties>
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
                <arg>-J${jvm.options}</arg>
                <!-- No warnings about missing annotations of libraries, or about serialization, which raftctl never uses. -->
                <arg>-Xlint:all,-classfile,-serial</arg>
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
        </plugins>
      </build>
    </profile>

    <!-- -Werror ends the compilation at the first warnings. With this profile, `lint` shows all. -->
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

    <!-- Without the tests that take seconds. -->
    <profile>
      <id>quick</id>
      <activation>
        <property>
          <name>quick</name>
        </property>
      </activation>
      <properties>
        <without.slow>slow</without.slow>
        <without.cpu-bound>cpu-bound</without.cpu-bound>
      </properties>
    </profile>

    <!-- Also the long tests. With -Dgroups=long, only those. -->
    <profile>
      <id>long</id>
      <properties>
        <without.long>soak</without.long>
        <test.processes>4</test.processes>
        <without.cpu-bound>cpu-bound</without.cpu-bound>
        <skip.cpu-bound>${skip.unit}</skip.cpu-bound>
        <skip.without-bypass>${skip.unit}</skip.without-bypass>
      </properties>
    </profile>

    <!-- At full depth no test is left out. -->
    <profile>
      <id>soak</id>
      <activation>
        <property>
          <name>raftctl.depth</name>
          <value>full</value>
        </property>
      </activation>
      <properties>
        <without.long/>
        <without.cpu-bound>cpu-bound</without.cpu-bound>
        <skip.cpu-bound>${skip.unit}</skip.cpu-bound>
      </properties>
    </profile>

    <!-- A test that -Dtest names runs once and alone, whatever its tags are. A name without a test is an error. -->
    <profile>
      <id>named-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <failIfNoTests>true</failIfNoTests>
        <skipITs>true</skipITs>
        <without.long/>
        <without.slow/>
        <without.cpu-bound/>
        <skip.cpu-bound>true</skip.cpu-bound>
        <skip.without-bypass>true</skip.without-bypass>
      </properties>
    </profile>

    <profile>
      <id>named-end-to-end-test</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <without.long/>
        <skipITs>false</skipITs>
        <skip.unit>true</skip.unit>
      </properties>
    </profile>

    <!-- Adds known bugs one after the other, and runs the tests that must notice them (docs/develop/mutants.md). -->
    <profile>
      <id>mutants</id>
      <properties>
        <test>MutantRun</test>
        <raftctl.depth>full</raftctl.depth>
        <skip.cpu-bound>true</skip.cpu-bound>
        <skipITs>true</skipITs>
      </properties>
    </profile>

    <!-- Generated mutants (docs/develop/mutants.md). .ci/soak chooses the classes and their tests. -->
    <profile>
      <id>pit</id>
      <properties>
        <pit.without>cpu-bound,long</pit.without>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>1.30.2</version>
            <dependencies>
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>1.2.3</version>
              </dependency>
            </dependencies>
            <configuration>
              <parseSurefireConfig>false</parseSurefireConfig>
              <excludedGroups>end-to-end,${pit.without}</excludedGroups>
              <excludedMethods>toString</excludedMethods>
              <!-- Without it, a run in which no test starts would pass. -->
              <coverageThreshold>1</coverageThreshold>
              <threads>2</threads>
              <timeoutConstant>1500</timeoutConstant>
              <outputFormats>HTML,CSV</outputFormats>
              <jvmArgs>
                <arg>-ea</arg>
                <arg>-Xmx1g</arg>
                <arg>-XX:TieredStopAtLevel=1</arg>
                <arg>-XX:+UseSerialGC</arg>
                <arg>-Draftctl.basedir=${project.basedir}</arg>
              </jvmArgs>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The packages of a release, in target/dist (docs/develop/building.md). -->
    <profile>
      <id>dist</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>packages</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <exec executable="${project.basedir}/dist/make-packages" failonerror="true">
                      <arg value="${project.version}"/>
                      <arg value="${project.build.outputTimestamp}"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
