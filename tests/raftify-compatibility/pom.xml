<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftify</groupId>
    <artifactId>raftify-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftify-compatibility</artifactId>
  <name>raftify: compatibility tests</name>
  <description>Checks this version against the API of the last release and the stored data of all releases. Never deployed.</description>

  <properties>
    <!-- This module is built last, so it has the machine to itself. -->
    <forkCount>2</forkCount>
    <!-- The longest classes, StoredTablesDataTests and TasksUpgradeTests, then start early and do not run alone at the end. -->
    <surefire.runOrder>reversealphabetical</surefire.runOrder>
    <allowed.here>org.rocksdb:rocksdbjni</allowed.here>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-spring-boot-starter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-rocksdb</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-cli</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-coordination</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
      <version>${shedlock.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.bucket4j</groupId>
      <artifactId>bucket4j_jdk17-core</artifactId>
      <version>${bucket4j.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.integration</groupId>
      <artifactId>spring-integration-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-state</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webmvc</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-actuator</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-grpc-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.hibernate.validator</groupId>
      <artifactId>hibernate-validator</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <!-- The last release's tests use it, and it must have the version of the launcher. -->
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <version>1.1.0</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Writes the Javadoc of the supported types to target/api in the root, from where MkDocs copies it into the site. -->
      <id>api</id>
      <!-- Supported types import these optional libraries. -->
      <dependencies>
        <dependency>
          <groupId>org.springframework</groupId>
          <artifactId>spring-jdbc</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.springframework.security</groupId>
          <artifactId>spring-security-core</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>api</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target name="api">
                    <property name="api.root" location="${maven.multiModuleProjectDirectory}"/>
                    <property name="api.sources" location="${project.build.directory}/api-sources.txt"/>
                    <!-- Internal types share the packages of supported ones, so Javadoc gets single files. -->
                    <copy file="supported-types.txt" tofile="${api.sources}" overwrite="true">
                      <filterchain>
                        <linecontainsregexp regexp="^io\.raftify\."/>
                        <tokenfilter>
                          <replacestring from="." to="/"/>
                          <replaceregex pattern=".+" replace="**/src/main/java/\0.java"/>
                        </tokenfilter>
                      </filterchain>
                    </copy>
                    <delete dir="${api.root}/target/api" quiet="true"/>
                    <javadoc destdir="${api.root}/target/api" classpathref="maven.test.classpath" encoding="UTF-8" access="protected"
                             windowtitle="raftify for Spring" doctitle="The supported API of raftify for Spring"
                             useexternalfile="true" failonerror="true">
                      <sourcefiles>
                        <fileset dir="${api.root}" includesfile="${api.sources}" excludes="**/target/**"/>
                      </sourcefiles>
                      <arg line="-quiet -notimestamp -Xdoclint:none"/>
                    </javadoc>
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
