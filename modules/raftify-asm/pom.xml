<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftify</groupId>
    <artifactId>raftify-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftify-asm</artifactId>
  <name>raftify: repackaged ASM</name>
  <description>ASM as published, moved to the package io.raftify.asm so that an application's dependencies cannot replace it with an older version</description>

  <licenses>
    <license>
      <name>BSD-3-Clause</name>
      <url>https://asm.ow2.io/license.html</url>
    </license>
  </licenses>

  <build>
    <plugins>
      <plugin>
        <!-- The jar is not shaded, because a build that ends before the phase "package" has no jar. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <dependencies>
          <dependency>
            <groupId>org.ow2.asm</groupId>
            <artifactId>asm-analysis</artifactId>
            <version>${asm.version}</version>
          </dependency>
          <dependency>
            <groupId>org.ow2.asm</groupId>
            <artifactId>asm-commons</artifactId>
            <version>${asm.version}</version>
          </dependency>
        </dependencies>
        <executions>
          <execution>
            <id>relocate</id>
            <phase>process-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target name="relocate" xmlns:unless="ant:unless">
                <property name="published" location="${project.build.directory}/published-classes"/>
                <!-- Scanners identify ASM by this file. It is written last, so it also marks a finished relocation. -->
                <property name="identity" location="${project.build.outputDirectory}/META-INF/maven/org.ow2.asm/asm/pom.properties"/>
                <condition property="relocated">
                  <resourcecontains resource="${identity}" substring="version=${asm.version}&#10;"/>
                </condition>
                <sequential unless:set="relocated">
                  <delete dir="${published}"/>
                  <delete dir="${project.build.outputDirectory}/io"/>
                  <unzip dest="${published}">
                    <path refid="maven.plugin.classpath"/>
                    <patternset includes="org/objectweb/asm/**/*.class" excludes="org/objectweb/asm/commons/**"/>
                  </unzip>
                  <java sourcefile="${project.basedir}/src/build/Relocate.java" classpathref="maven.plugin.classpath" fork="true" failonerror="true">
                    <arg file="${published}"/>
                    <arg file="${project.build.outputDirectory}"/>
                  </java>
                  <echo file="${identity}" message="groupId=org.ow2.asm&#10;artifactId=asm&#10;version=${asm.version}&#10;"/>
                </sequential>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
