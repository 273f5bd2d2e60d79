<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.quorate</groupId>
    <artifactId>quorate</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>simulator</artifactId>
  <name>Quorate simulator</name>
  <description>Deterministic world in which the machines run under faults</description>
  <properties>
    <!-- Thousands of runs on all processors. -->
    <test.jvm.speed>-XX:+UseParallelGC</test.jvm.speed>
  </properties>
  <dependencies>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>model</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>tree</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>containment</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>clusterfs</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>fencing</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>ha</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>update</artifactId>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>testing</artifactId>
    </dependency>
  </dependencies>
</project>
