<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>com.example</groupId>
    <artifactId>stacks</artifactId>
    <version>1</version>
  </parent>
  <artifactId>pinned</artifactId>
  <dependencyManagement>
    <dependencies>
      <!-- imports -->
    </dependencies>
  </dependencyManagement>
  <build>
    <sourceDirectory>../counter</sourceDirectory>
  </build>
</project>
