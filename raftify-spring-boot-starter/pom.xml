<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.raftify</groupId>
    <artifactId>raftify-parent</artifactId>
    <version>${revision}</version>
  </parent>
  <artifactId>raftify-spring-boot-starter</artifactId>
  <name>raftify: Spring Boot starter</name>
  <description>Everything a Spring Boot application needs to hold replicated state: a member, its auto-configuration, no code</description>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-autoconfigure</artifactId>
    </dependency>
    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-lmdb</artifactId>
    </dependency>
    <!-- Direct, so that the client starter's exclusion cannot remove it. -->
    <dependency>
      <groupId>io.raftify</groupId>
      <artifactId>raftify-jraft</artifactId>
    </dependency>

    <!-- Tracing is tested here, because a tracer on the class path would change every test of the auto-configuration. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-micrometer-metrics</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-micrometer-tracing-brave</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-tracing-bridge-brave</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
