<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftify</groupId>
    <artifactId>raftify-parent</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>raftify-chaos</artifactId>
  <name>raftify: fault injection tests</name>
  <description>Recorded histories, a linearizability checker, and rigs that break members on purpose. Not published.</description>

  <properties>
    <allowed.here>org.rocksdb:rocksdbjni</allowed.here>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <maven.source.skip>true</maven.source.skip>
    <maven.install.skip>true</maven.install.skip>
    <!-- a few rounds of each rig in the ordinary build; see docs/contributing/fault-injection.md -->
    <chaos.jvm.rounds>2</chaos.jvm.rounds>
    <chaos.loopback.rounds>1</chaos.loopback.rounds>
    <chaos.clients.rounds>1</chaos.clients.rounds>
    <chaos.network.rounds>1</chaos.network.rounds>
    <chaos.disks.rounds>1</chaos.disks.rounds>
    <chaos.clocks.rounds>1</chaos.clocks.rounds>
    <chaos.errors.rounds>1</chaos.errors.rounds>
    <chaos.pauses.rounds>2</chaos.pauses.rounds>
    <chaos.minutes>0</chaos.minutes>
    <chaos.seed>1</chaos.seed>
    <chaos.members>3</chaos.members>
    <chaos.story>false</chaos.story>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-core</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-spring-boot-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-grpc-server</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.microraft</groupId>
      <artifactId>microraft</artifactId>
    </dependency>
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm-commons</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>

    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-rocksdb</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>@{argLine} -Xmx2g</argLine>
          <!-- rigs wait most of the time: for faults to last, members to come back -->
          <forkCount>2</forkCount>
          <systemPropertyVariables>
            <chaos.jvm.rounds>${chaos.jvm.rounds}</chaos.jvm.rounds>
            <chaos.loopback.rounds>${chaos.loopback.rounds}</chaos.loopback.rounds>
            <chaos.clients.rounds>${chaos.clients.rounds}</chaos.clients.rounds>
            <chaos.network.rounds>${chaos.network.rounds}</chaos.network.rounds>
            <chaos.disks.rounds>${chaos.disks.rounds}</chaos.disks.rounds>
            <chaos.clocks.rounds>${chaos.clocks.rounds}</chaos.clocks.rounds>
            <chaos.errors.rounds>${chaos.errors.rounds}</chaos.errors.rounds>
            <chaos.pauses.rounds>${chaos.pauses.rounds}</chaos.pauses.rounds>
            <chaos.simulated.rounds>${chaos.simulated.rounds}</chaos.simulated.rounds>
            <chaos.story>${chaos.story}</chaos.story>
            <chaos.minutes>${chaos.minutes}</chaos.minutes>
            <chaos.members>${chaos.members}</chaos.members>
            <chaos.seed>${chaos.seed}</chaos.seed>
            <chaos.work>${project.build.directory}/chaos</chaos.work>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
