<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.raftctl</groupId>
    <artifactId>raftctl-parent</artifactId>
    <version>0.3.0</version>
    <relativePath>pom.xml</relativePath>
  </parent>

  <artifactId>raftctl</artifactId>
  <name>raftctl</name>
  <description>A durable Raft cluster to run, script, break and see</description>
  <!-- docs/develop/building.md tells how to build, and why the build is as it is. -->

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- -Dunit.skip -Dit=NAME runs a single end-to-end test. -->
    <it>*EndToEndTest</it>
    <!-- true with -Plong: all tests at their full length. See LongRuns. -->
    <long.runs>false</long.runs>
    <skipTests>false</skipTests>
    <unit.skip>${skipTests}</unit.skip>
    <!-- true with -Dtest=NAME, so that only that test runs. -->
    <simulation.skip>${unit.skip}</simulation.skip>
    <!-- These tests compute and never wait. They run in one process, which has the compiler C2. -->
    <simulation.tests>SimulationTest,NamedFaultsTest,SimulateCommandTest,ShrinkTest,ActionReaderTest,ScriptTest,SeedScriptTest,EventsTest,CheckerTest,RotTest,CrashTest,RepairTableTest</simulation.tests>
    <contracts.phase>initialize</contracts.phase>
    <generated>${project.build.directory}/generated-sources</generated>
    <raftctl.jar>${project.basedir}/dist/raftctl.jar</raftctl.jar>
    <raftctl.launcher>${project.basedir}/dist/raftctl</raftctl.launcher>

    <grpc.version>1.85.1</grpc.version>
    <netty.version>4.2.21.Final</netty.version>
    <protobuf.version>4.36.2</protobuf.version>
    <picocli.version>4.7.7</picocli.version>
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
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline</artifactId>
      <version>3.30.16</version>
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
    <!-- Issues certificates, and reads keys in old formats. -->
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
      <version>4.53.0</version>
      <scope>test</scope>
    </dependency>
    <!-- Runs tests of mutants in separate processes. -->
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <version>3.10.3</version>
        <executions>
          <execution>
            <goals>
              <goal>generate</goal>
            </goals>
            <configuration>
              <protocVersion>${protobuf.version}</protocVersion>
              <sourceDirectories>
                <sourceDirectory>${project.basedir}/proto</sourceDirectory>
              </sourceDirectories>
              <outputDirectory>${generated}/protobuf</outputDirectory>
              <!-- Compiled apart from our own code, which is held to stricter rules. -->
              <registerAsCompilationRoot>false</registerAsCompilationRoot>
              <binaryMavenPlugins>
                <binaryMavenPlugin>
                  <groupId>io.grpc</groupId>
                  <artifactId>protoc-gen-grpc-java</artifactId>
                  <version>${grpc.version}</version>
                  <options>@generated=omit</options>
                </binaryMavenPlugin>
              </binaryMavenPlugins>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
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
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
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
                <arg>-J-Xmn500m</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.self="override"/>
              <showWarnings>false</showWarnings>
            </configuration>
          </execution>
          <execution>
            <id>default-compile</id>
            <configuration>
              <excludes>
                <exclude>io/raftctl/Launch.java</exclude>
              </excludes>
            </configuration>
          </execution>
          <!-- The only class that an old Java can run. It comes after our own code, because it calls Main. -->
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
              </includes>
              <compilerArgs combine.self="override">
                <arg>-Xlint:all,-options</arg>
                <arg>-Werror</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.self="override"/>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- The locale is the one that the program sets at its start. The JDK reads http.keepAlive at the
               first connection of a process, which may be one of a test. -->
          <argLine>-Dhttp.keepAlive=false -Draftctl.fork=${surefire.forkNumber} -Xshare:auto -XX:TieredStopAtLevel=1 -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED -Duser.language=en -Duser.country=US</argLine>
          <trimStackTrace>false</trimStackTrace>
          <systemPropertyVariables>
            <raftctl.basedir>${project.basedir}</raftctl.basedir>
            <raftctl.long>${long.runs}</raftctl.long>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <includes>
                <include>**/*Test.java</include>
              </includes>
              <excludes>
                <exclude>**/*EndToEndTest.java</exclude>
                <exclude>${simulation.tests}</exclude>
              </excludes>
              <!-- Two processes for each of CI's two processors, because these tests wait half of the time. -->
              <forkCount>4</forkCount>
              <skipTests>${unit.skip}</skipTests>
            </configuration>
          </execution>
          <!-- With C2, because hundreds of seeds run long enough for it. The other tests are too short. -->
          <execution>
            <id>simulation</id>
            <phase>test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <test>${simulation.tests}</test>
              <argLine>-Xshare:auto -XX:+UseParallelGC --enable-native-access=ALL-UNNAMED -Duser.language=en -Duser.country=US</argLine>
              <properties>
                <configurationParameters>
                  junit.jupiter.execution.parallel.enabled=true
                  junit.jupiter.execution.parallel.mode.classes.default=concurrent
                </configurationParameters>
              </properties>
              <skipTests>${simulation.skip}</skipTests>
            </configuration>
          </execution>
          <!-- These start the real jar through the real launcher, so they come after package. -->
          <execution>
            <id>end-to-end</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <!-- Not -Dtest, which names a unit test. -->
              <test>${it}</test>
              <!-- Two processes, as most tests wait for elections and time limits half of the time. Each has
                   ports of its own for local clusters. -->
              <forkCount>2</forkCount>
              <environmentVariables>
                <RAFTCTL_BASE_PORT>7${surefire.forkNumber}01</RAFTCTL_BASE_PORT>
                <XDG_CACHE_HOME>${project.basedir}/target/launcher-caches</XDG_CACHE_HOME>
              </environmentVariables>
              <systemPropertyVariables>
                <raftctl.jar>${raftctl.jar}</raftctl.jar>
                <raftctl.launcher>${raftctl.launcher}</raftctl.launcher>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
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
                <!-- Only what certificates need: the rest is four times as large. -->
                <filter>
                  <artifact>org.bouncycastle:*</artifact>
                  <includes>
                    <include>META-INF/**</include>
                    <include>org/bouncycastle/asn1/**</include>
                    <include>org/bouncycastle/cert/*</include>
                    <include>org/bouncycastle/cert/jcajce/**</include>
                    <include>org/bouncycastle/cms/CMSException*</include>
                    <include>org/bouncycastle/crypto/*</include>
                    <include>org/bouncycastle/internal/**</include>
                    <include>org/bouncycastle/jcajce/io/**</include>
                    <include>org/bouncycastle/jcajce/util/**</include>
                    <include>org/bouncycastle/operator/**</include>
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
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/versions/*/module-info.class</exclude>
                    <exclude>META-INF/versions/*/OSGI-INF/**</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/NOTICE.txt</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                  <resource>META-INF/io.netty.versions.properties</resource>
                </transformer>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <mainClass>io.raftctl.Launch</mainClass>
                  <manifestEntries>
                    <Multi-Release>true</Multi-Release>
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
            <phase>${contracts.phase}</phase>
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
          <!-- Renamed, because a running node may still read the old jar, and a first run may wait for the new one. -->
          <execution>
            <id>dist</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <checksum file="${project.build.directory}/raftctl.jar" algorithm="SHA-256" format="MD5SUM"
                          fileext=".sha256" forceoverwrite="true"/>
                <move file="${project.build.directory}/raftctl.jar" tofile="${raftctl.jar}" overwrite="true" force="true"/>
                <move file="${project.build.directory}/raftctl.jar.sha256" tofile="${raftctl.jar}.sha256" overwrite="true" force="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Tests need the other module. The launcher builds without tests, and without that module. -->
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>${project.groupId}</groupId>
          <artifactId>raftctl-testing</artifactId>
          <version>${project.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>

    <!-- Ant would need the classes of the other module, which are not compiled before the format is fixed. -->
    <profile>
      <id>format</id>
      <properties>
        <contracts.phase>none</contracts.phase>
      </properties>
    </profile>

    <profile>
      <id>long</id>
      <properties>
        <long.runs>true</long.runs>
      </properties>
    </profile>

    <!-- Without the slow tests. -Dsurefire.excludesFile and -Dsimulation.skip=false include them again. -->
    <profile>
      <id>quick</id>
      <activation>
        <property>
          <name>quick</name>
        </property>
      </activation>
      <properties>
        <surefire.excludesFile>${project.basedir}/src/test/slow-tests</surefire.excludesFile>
        <simulation.skip>true</simulation.skip>
      </properties>
    </profile>

    <profile>
      <id>one-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <simulation.skip>true</simulation.skip>
      </properties>
    </profile>

    <!-- Adds known bugs one after the other, and runs the tests that must notice them (docs/develop/mutants.md). -->
    <profile>
      <id>mutants</id>
      <properties>
        <unit.skip>true</unit.skip>
        <simulation.skip>true</simulation.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>mutants</id>
                <phase>test</phase>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <test>MutantRun</test>
                  <skipTests>false</skipTests>
                </configuration>
              </execution>
              <execution>
                <id>end-to-end</id>
                <phase>none</phase>
              </execution>
            </executions>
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
                    <exec executable="${project.basedir}/src/dist/make-packages" failonerror="true">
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
