<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.raftify</groupId>
  <artifactId>raftify-parent</artifactId>
  <version>${revision}</version>
  <packaging>pom</packaging>
  <name>raftify for Spring</name>
  <description>Strongly consistent, replicated state inside an ordinary Spring Boot application</description>

  <licenses>
    <license>
      <name>Apache License, Version 2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <!-- .ci/release inserts url, scm and developers here. -->

  <modules>
    <module>modules/raftify-bom</module>
    <module>modules/raftify-jraft</module>
    <module>modules/raftify-asm</module>
    <module>modules/raftify-core</module>
    <module>modules/raftify-client</module>
    <!-- It precedes the log stores, because the longest path of the build leads through it. -->
    <module>modules/raftify-state</module>
    <module>modules/raftify-rocksdb</module>
    <module>modules/raftify-lmdb</module>
    <module>modules/raftify-spring</module>
    <module>raftify-autoconfigure</module>
    <module>modules/raftify-test</module>
    <module>modules/raftify-coordination</module>
    <module>raftify-spring-boot-starter</module>
    <module>modules/raftify-client-spring-boot-starter</module>
    <module>raftify-cli</module>
    <module>tests/raftify-chaos</module>
    <module>sample-app</module>
    <module>tests/raftify-system-tests</module>
    <module>tests/raftify-deployment-tests</module>
    <module>examples/tutorial</module>
    <module>examples/sample-kotlin</module>
    <module>tests/raftify-kotlin-tests</module>
    <module>tests/raftify-compatibility</module>
  </modules>

  <properties>
    <!-- the version of every module; a release overrides it -->
    <revision>0.1.0-SNAPSHOT</revision>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-23T00:00:00Z</project.build.outputTimestamp>

    <spring-boot.version>4.2.1</spring-boot.version>
    <!-- This may be newer than the version that Boot manages, because the CLI and the sample bundle Netty. -->
    <netty.version>4.2.22.Final</netty.version>
    <!-- An imported BOM gives no properties: these repeat what Boot manages, and the enforcer proves they agree. -->
    <protobuf.version>4.36.2</protobuf.version>
    <grpc.version>1.84.1</grpc.version>
    <!-- Generated code rejects an older runtime, and Google Cloud's BOM manages 4.33. OldLibraryFailureAnalyzer names this version. -->
    <protoc.version>4.33.0</protoc.version>
    <protoc-gen-grpc.version>1.83.0</protoc-gen-grpc.version>
    <jraft.version>1.4.1</jraft.version>
    <bolt.version>1.6.12</bolt.version>
    <lmdbjava.version>0.10.0</lmdbjava.version>
    <disruptor.version>4.0.0</disruptor.version>
    <jctools.version>4.0.7</jctools.version>
    <microraft.version>0.9</microraft.version>
    <shedlock.version>7.12.0</shedlock.version>
    <bucket4j.version>8.24.0</bucket4j.version>
    <awssdk.version>2.61.10</awssdk.version>
    <asm.version>9.11.1</asm.version>
    <metrics-core.version>4.2.40</metrics-core.version>
    <archunit.version>1.5.1</archunit.version>
    <error-prone.version>2.54.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <!-- tests start many short JVMs, which spend more on the optimising compiler than they get back -->
    <!-- That setting shrinks the code cache to 48 MB, which the tests of one module can fill. -->
    <short-run.options>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m -XX:+UseSerialGC -XX:MetaspaceSize=256m</short-run.options>
    <argLine>${short-run.options}</argLine>
    <!-- clusters by the dozen, rigs, fuzzing, long retries: in the suites, with the profile "full", or by name -->
    <excluded.tests>slow,extended</excluded.tests>
    <!-- rounds of the randomized tests: see TestRounds -->
    <raftify.test.rounds>few</raftify.test.rounds>
    <chaos.simulated.rounds>5</chaos.simulated.rounds>
    <!-- for modules whose tests start Spring Boot: each further JVM overlaps more waits, but loads the framework again -->
    <boot.forks>2</boot.forks>
    <!-- for a module whose tests are too costly even to compile in plain verify -->
    <extended.modules.skip>true</extended.modules.skip>
    <!-- the strict lint compiles sources a second time, so it runs with the profiles "ci" and "full" -->
    <lint.phase>none</lint.phase>
    <!-- so does the format check, which takes half a minute in a clean clone -->
    <format.phase>none</format.phase>
    <!-- a module that shows the version sets this phase, and version-resource.package -->
    <version-resource.phase>none</version-resource.phase>
    <!-- errors only: the lint execution checks for warnings -->
    <error-prone.checks>-Xplugin:ErrorProne -XepDisableAllWarnings -XepExcludedPaths:.*/target/generated-sources/.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true</error-prone.checks>
    <!-- an argument without further effect, which the profiles "ci" and "full" replace with those checks -->
    <error-prone.arg>-Xlint:-options</error-prone.arg>
    <!-- what one module may depend on though all others must not -->
    <allowed.here>none</allowed.here>
    <!-- so that -DskipTests also skips the integration tests -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>
    <!-- so that -Dtest names a test of any module, without further flags -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <!-- first one wins: must precede the Boot BOM -->
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.raftify</groupId>
        <artifactId>raftify-jraft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftify</groupId>
        <artifactId>raftify-asm</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftify</groupId>
        <artifactId>raftify-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftify</groupId>
        <artifactId>raftify-core</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.raftify</groupId>
        <artifactId>raftify-lmdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftify</groupId>
        <artifactId>raftify-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftify</groupId>
        <artifactId>raftify-state</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftify</groupId>
        <artifactId>raftify-state</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.raftify</groupId>
        <artifactId>raftify-spring</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftify</groupId>
        <artifactId>raftify-autoconfigure</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftify</groupId>
        <artifactId>raftify-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftify</groupId>
        <artifactId>raftify-client-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.raftify</groupId>
        <artifactId>raftify-coordination</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <!-- for users' tests: always with scope test -->
        <groupId>io.raftify</groupId>
        <artifactId>raftify-test</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>s3</artifactId>
        <version>${awssdk.version}</version>
        <exclusions>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>apache5-client</artifactId>
          </exclusion>
          <exclusion>
            <groupId>software.amazon.awssdk</groupId>
            <artifactId>netty-nio-client</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>url-connection-client</artifactId>
        <version>${awssdk.version}</version>
      </dependency>
      <dependency>
        <groupId>org.lmdbjava</groupId>
        <artifactId>lmdbjava</artifactId>
        <version>${lmdbjava.version}</version>
      </dependency>
      <dependency>
        <groupId>com.lmax</groupId>
        <artifactId>disruptor</artifactId>
        <version>${disruptor.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jctools</groupId>
        <artifactId>jctools-core</artifactId>
        <version>${jctools.version}</version>
      </dependency>
      <dependency>
        <groupId>io.dropwizard.metrics</groupId>
        <artifactId>metrics-core</artifactId>
        <version>${metrics-core.version}</version>
      </dependency>
      <dependency>
        <groupId>io.microraft</groupId>
        <artifactId>microraft</artifactId>
        <version>${microraft.version}</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm-commons</artifactId>
        <version>${asm.version}</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm-analysis</artifactId>
        <version>${asm.version}</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm-util</artifactId>
        <version>${asm.version}</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm-tree</artifactId>
        <version>${asm.version}</version>
      </dependency>
      <dependency>
        <groupId>org.ow2.asm</groupId>
        <artifactId>asm</artifactId>
        <version>${asm.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${maven.multiModuleProjectDirectory}</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>LICENSE</include>
          <include>NOTICE</include>
        </includes>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
          <configuration>
            <protoc>${protoc.version}</protoc>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <fork>false</fork>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <!-- After its tests, Surefire puts back a copy of Maven's system properties. That removes those which Kotlin's compiler has
               set meanwhile in another thread. So .mvn/jvm.config sets all properties of the compiler's IdeaStandaloneExecutionSetup
               from the start. Compare them when Kotlin's version changes. -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>@{argLine} -Xmx1g</argLine>
            <trimStackTrace>false</trimStackTrace>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <failIfNoTests>false</failIfNoTests>
            <excludedGroups>${excluded.tests}</excludedGroups>
            <systemPropertyVariables>
              <raftify.test.rounds>${raftify.test.rounds}</raftify.test.rounds>
              <!-- the dependency rules need only the names of other modules' classes -->
              <archunit.resolveMissingDependenciesFromClassPath>false</archunit.resolveMissingDependenciesFromClassPath>
            </systemPropertyVariables>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <excludedGroups>${excluded.tests}</excludedGroups>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.springframework.boot</groupId>
          <artifactId>spring-boot-maven-plugin</artifactId>
          <version>${spring-boot.version}</version>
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
            <id>what-we-build-with-and-on</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>The build needs Maven 3.10 or later. Use ./mvnw, which downloads it.</message>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                </requireJavaVersion>
                <bannedDependencies>
                  <message>The engine is brought by raftify-jraft alone; Hessian on a port is remote code execution, RocksDB is 87 MB nobody asked for, netty-all fights with the application's Netty, and a Bolt port must never open.</message>
                  <excludes>
                    <exclude>com.caucho:hessian</exclude>
                    <exclude>com.alipay.sofa:hessian</exclude>
                    <exclude>com.alipay.sofa:jraft-core</exclude>
                    <exclude>com.alipay.sofa:bolt</exclude>
                    <exclude>com.alipay.sofa.common:*</exclude>
                    <exclude>org.rocksdb:rocksdbjni</exclude>
                    <exclude>io.netty:netty-all</exclude>
                    <exclude>io.grpc:grpc-netty-shaded</exclude>
                  </excludes>
                  <includes>
                    <include>${allowed.here}</include>
                  </includes>
                  <searchTransitive>true</searchTransitive>
                </bannedDependencies>
                <bannedDependencies>
                  <message>gRPC, Netty and protobuf must each come in one version, the one managed in the parent.</message>
                  <excludes>
                    <exclude>io.netty:netty-buffer</exclude>
                    <exclude>io.netty:netty-codec*</exclude>
                    <exclude>io.netty:netty-common</exclude>
                    <exclude>io.netty:netty-handler*</exclude>
                    <exclude>io.netty:netty-resolver*</exclude>
                    <exclude>io.netty:netty-transport*</exclude>
                    <exclude>com.google.protobuf:protobuf-java</exclude>
                    <exclude>io.grpc:*</exclude>
                  </excludes>
                  <includes>
                    <include>io.grpc:*:[${grpc.version}]</include>
                    <include>io.netty:*:[${netty.version}]</include>
                    <include>com.google.protobuf:protobuf-java:[${protobuf.version}]</include>
                  </includes>
                </bannedDependencies>
                <banDuplicatePomDependencyVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Maven would install and deploy the POMs with the unresolved property "revision", which no other project can use. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.10.2</version>
        <configuration>
          <flattenMode>resolveCiFriendliesOnly</flattenMode>
          <updatePomFile>true</updatePomFile>
          <outputDirectory>${project.build.directory}</outputDirectory>
        </configuration>
        <executions>
          <execution>
            <id>published-pom</id>
            <!-- after every jar, so that the POM inside a jar does not depend on who releases it -->
            <phase>verify</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
            </includes>
            <palantirJavaFormat>
              <version>${palantir-java-format.version}</version>
            </palantirJavaFormat>
            <removeUnusedImports/>
            <formatAnnotations/>
          </java>
        </configuration>
        <executions>
          <execution>
            <id>format</id>
            <phase>${format.phase}</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-compile</id>
            <configuration>
              <compilerArgs>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                <arg>-Xlint:all,-processing,-serial,-try,-classfile,-options</arg>
                <arg>${error-prone.arg}</arg>
              </compilerArgs>
              <annotationProcessorPaths combine.children="append">
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${error-prone.version}</version>
                </path>
                <path>
                  <groupId>com.uber.nullaway</groupId>
                  <artifactId>nullaway</artifactId>
                  <version>${nullaway.version}</version>
                </path>
              </annotationProcessorPaths>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!--
          Fails on any Error Prone finding, warnings included, in main and test sources. The files in .mvn/lint-exempt.txt
          predate this rule; do not add to that list. Ant is used because the compiler plugin cannot read exclusions from a file.
        -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <dependencies>
          <dependency>
            <groupId>com.google.errorprone</groupId>
            <artifactId>error_prone_core</artifactId>
            <version>${error-prone.version}</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>lint</id>
            <phase>${lint.phase}</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target name="lint" unless="maven.test.skip">
                <property name="lint.root" location="${maven.multiModuleProjectDirectory}"/>
                <property name="lint.module" location="${project.basedir}" basedir="${lint.root}" relative="true"/>
                <!-- Ant would skip the sources that a failed run has compiled. -->
                <delete dir="${project.build.directory}/lint" quiet="true"/>
                <mkdir dir="${project.build.directory}/lint"/>
                <javac srcdir="${lint.root}" excludesfile="${lint.root}/.mvn/lint-exempt.txt" sourcepath=""
                       destdir="${project.build.directory}/lint" includeDestClasses="false" createMissingPackageInfoClass="false"
                       classpathref="maven.test.classpath" includeantruntime="false"
                       release="${maven.compiler.release}" encoding="${project.build.sourceEncoding}">
                  <include name="${lint.module}/src/*/java/**/*.java"/>
                  <!-- javac warns if main and test both describe a package -->
                  <exclude name="**/src/test/**/package-info.java"/>
                  <compilerarg line="-Werror -Xlint:-options,-removal -proc:none -parameters"/>
                  <!-- These checks only ask for another spelling of correct code. -->
                  <compilerarg value="-Xplugin:ErrorProne -Xep:UnnamedVariable:OFF -Xep:IfChainToSwitch:OFF -Xep:BoxingComparator:OFF"/>
                  <compilerarg line="-XDcompilePolicy=simple --should-stop=ifError=FLOW -XDaddTypeAnnotationsToSymbol=true"/>
                  <compilerarg value="-processorpath"/>
                  <compilerarg pathref="maven.plugin.classpath"/>
                </javac>
              </target>
            </configuration>
          </execution>
          <execution>
            <!--
              Writes the resource that ProductVersion reads. Maven recompiles whatever depends on a changed jar, so only
              the modules that show the commit have this resource, and it is written only when its content changes.
            -->
            <id>version-resource</id>
            <phase>${version-resource.phase}</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target name="version-resource" xmlns:if="ant:if" xmlns:unless="ant:unless">
                <property name="source.root" location="${maven.multiModuleProjectDirectory}"/>
                <!-- The first value of a property stays. An archive may be unpacked inside an unrelated repository, so git is not asked there. -->
                <available property="source.cloned" file="${source.root}/.git"/>
                <exec if:set="source.cloned" executable="git" dir="${source.root}" failifexecutionfails="false" outputproperty="source.commit" logError="true">
                  <arg line="rev-parse --quiet --verify HEAD"/>
                </exec>
                <loadfile property="source.commit" srcFile="${source.root}/.mvn/archived-commit.txt" quiet="true">
                  <filterchain>
                    <striplinebreaks/>
                    <linecontainsregexp regexp="^[0-9a-f]{40}"/>
                  </filterchain>
                </loadfile>
                <property name="source.commit" value=""/>
                <property name="resource.file" location="${project.build.outputDirectory}/${version-resource.package}/version.properties"/>
                <property name="resource.text" value="version=${project.version}&#10;commit=${source.commit}&#10;"/>
                <condition property="resource.current">
                  <resourcecontains resource="${resource.file}" substring="${resource.text}"/>
                </condition>
                <echo unless:set="resource.current" file="${resource.file}" message="${resource.text}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- What every push must pass. Precedes "full", which overrides it. -->
      <id>ci</id>
      <properties>
        <excluded.tests>slow</excluded.tests>
        <extended.modules.skip>false</extended.modules.skip>
        <raftify.test.rounds>all</raftify.test.rounds>
        <chaos.simulated.rounds>50</chaos.simulated.rounds>
        <boot.forks>3</boot.forks>
        <error-prone.arg>${error-prone.checks}</error-prone.arg>
        <lint.phase>verify</lint.phase>
        <format.phase>process-sources</format.phase>
      </properties>
    </profile>
    <profile>
      <id>full</id>
      <properties>
        <excluded.tests/>
        <extended.modules.skip>false</extended.modules.skip>
        <raftify.test.rounds>all</raftify.test.rounds>
        <chaos.simulated.rounds>50</chaos.simulated.rounds>
        <boot.forks>3</boot.forks>
        <error-prone.arg>${error-prone.checks}</error-prone.arg>
        <lint.phase>verify</lint.phase>
        <format.phase>process-sources</format.phase>
        <argLine/>
      </properties>
    </profile>
    <profile>
      <!-- A test that is named with -Dtest runs whatever its tags, with all its rounds. -->
      <id>named-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excluded.tests/>
        <extended.modules.skip>false</extended.modules.skip>
        <raftify.test.rounds>all</raftify.test.rounds>
        <chaos.simulated.rounds>50</chaos.simulated.rounds>
      </properties>
    </profile>
    <profile>
      <!-- Narrows "full" to the slow tests of one suite. ".ci/run SUITE" activates both, and writes the lists of classes. -->
      <id>suite</id>
      <properties>
        <groups>slow</groups>
        <lint.phase>none</lint.phase>
        <format.phase>none</format.phase>
        <argLine>${short-run.options}</argLine>
        <surefire.includesFile>${project.build.directory}/suite/tests.txt</surefire.includesFile>
        <failsafe.includesFile>${project.build.directory}/suite/integration-tests.txt</failsafe.includesFile>
        <!-- slow tests wait most of the time; a module's own setting takes precedence -->
        <forkCount>2</forkCount>
        <!-- replaces Error Prone with an argument that has no further effect -->
        <error-prone.arg>-Xlint:-options</error-prone.arg>
      </properties>
    </profile>
    <profile>
      <!-- Adds sources, Javadoc, SBOMs and the CLI archive, and deploys to a directory. See docs/contributing/releasing.md. -->
      <id>release</id>
      <properties>
        <release.directory>${maven.multiModuleProjectDirectory}/target/repository</release.directory>
        <altDeploymentRepository>directory::file:${release.directory}</altDeploymentRepository>
        <maven.install.skip>true</maven.install.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <doclint>none</doclint>
              <quiet>true</quiet>
              <detectOfflineLinks>false</detectOfflineLinks>
              <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
              <excludePackageNames>*.wire:io.raftify.cli.legacy</excludePackageNames>
            </configuration>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-resources-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <!-- also gives the starter, which has no classes, the Javadoc jar that repositories require -->
                <id>license-in-javadoc</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>copy-resources</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.build.directory}/reports/apidocs/META-INF</outputDirectory>
                  <resources>
                    <resource>
                      <directory>${maven.multiModuleProjectDirectory}</directory>
                      <includes>
                        <include>LICENSE</include>
                        <include>NOTICE</include>
                      </includes>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <id>sbom</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <outputFormat>json</outputFormat>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <!-- An SBOM lists only dependencies. This adds what raftify-jraft and raftify-asm contain to each one that names those modules. -->
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>repackaged-in-sbom</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target name="sbom">
                    <macrodef name="contained">
                      <attribute name="module"/>
                      <attribute name="group"/>
                      <attribute name="artifact"/>
                      <attribute name="version"/>
                      <attribute name="license"/>
                      <attribute name="purl" default="pkg:maven/@{group}/@{artifact}@@@{version}?type=jar"/>
                      <!-- An application may also have the published artifact, whose reference is its purl. -->
                      <attribute name="ref" default="@{purl}"/>
                      <attribute name="description" default="Repackaged in @{module}; see NOTICE"/>
                      <sequential>
                        <fileset id="sbom" dir="${project.build.directory}" includes="bom.json" erroronmissingdir="false">
                          <contains text="pkg:maven/io.raftify/@{module}@@"/>
                        </fileset>
                        <replaceregexp encoding="UTF-8" flags="m" match='^ {2}"components" : \[' replace='\0 {
                            "type" : "library", "bom-ref" : "@{ref}", "purl" : "@{purl}",
                            "group" : "@{group}", "name" : "@{artifact}", "version" : "@{version}",
                            "description" : "@{description}", "scope" : "required",
                            "licenses" : [ { "license" : { "id" : "@{license}" } } ] },'>
                          <fileset refid="sbom"/>
                        </replaceregexp>
                        <replaceregexp encoding="UTF-8" replace='\0 "@{ref}",'
                                       match='"ref" : "pkg:maven/io.raftify/@{module}@@[^"]+",\s+"dependsOn" : \['>
                          <fileset refid="sbom"/>
                        </replaceregexp>
                      </sequential>
                    </macrodef>
                    <!-- The SBOM of a module without dependencies has no list of components. -->
                    <replaceregexp encoding="UTF-8" flags="m" match='^ {2}"dependencies" : ' replace='  "components" : [ ],&#10;\0'>
                      <fileset dir="${project.build.directory}" includes="bom.json" erroronmissingdir="false">
                        <not>
                          <containsregexp expression='^ {2}"components" : '/>
                        </not>
                      </fileset>
                    </replaceregexp>
                    <contained module="raftify-jraft" group="com.alipay.sofa" artifact="bolt" version="${bolt.version}" license="Apache-2.0"
                               description="Only its class StringUtils, in raftify-jraft"/>
                    <contained module="raftify-jraft" group="com.alipay.sofa" artifact="jraft-core" version="${jraft.version}" license="Apache-2.0"/>
                    <contained module="raftify-asm" group="org.ow2.asm" artifact="asm" version="${asm.version}" license="BSD-3-Clause" ref="raftify-asm/asm"/>
                    <contained module="raftify-asm" group="org.ow2.asm" artifact="asm-tree" version="${asm.version}" license="BSD-3-Clause" ref="raftify-asm/asm-tree"/>
                    <contained module="raftify-asm" group="org.ow2.asm" artifact="asm-analysis" version="${asm.version}" license="BSD-3-Clause" ref="raftify-asm/asm-analysis"/>
                    <!-- A module without dependencies had empty lists, so a comma now ends them. -->
                    <replaceregexp encoding="UTF-8" flags="g" match=",(\s*\])" replace="\1">
                      <fileset dir="${project.build.directory}" includes="bom.json" erroronmissingdir="false"/>
                    </replaceregexp>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-deploy-plugin</artifactId>
            <version>3.2.0</version>
            <configuration>
              <!-- a failed build deploys nothing -->
              <deployAtEnd>true</deployAtEnd>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- A newer Spring Boot brings a newer Jackson, which must read the stored data. An imported BOM would lose to Boot's. -->
      <id>newest-jackson</id>
      <properties>
        <jackson.version>3.3.1</jackson.version>
        <jackson-annotations.version>2.23</jackson-annotations.version>
      </properties>
      <dependencyManagement>
        <dependencies>
          <dependency>
            <groupId>tools.jackson.core</groupId>
            <artifactId>jackson-core</artifactId>
            <version>${jackson.version}</version>
          </dependency>
          <dependency>
            <groupId>tools.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
            <version>${jackson.version}</version>
          </dependency>
          <dependency>
            <groupId>tools.jackson.dataformat</groupId>
            <artifactId>jackson-dataformat-cbor</artifactId>
            <version>${jackson.version}</version>
          </dependency>
          <dependency>
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-annotations</artifactId>
            <version>${jackson-annotations.version}</version>
          </dependency>
        </dependencies>
      </dependencyManagement>
    </profile>
    <profile>
      <!-- The benchmarks bring Aeron, ZooKeeper and other libraries that the product does not need. -->
      <id>benchmarks</id>
      <modules>
        <module>benchmarks</module>
      </modules>
    </profile>
  </profiles>
</project>
