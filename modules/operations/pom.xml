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
  <artifactId>operations</artifactId>
  <name>Quorate operations</name>
  <description>The operation journal, the scheduler, and tasks with their logs. Not for the recovery of a particular operation,
    which belongs to its module</description>
  <dependencies>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>model</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>linux</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>tree</artifactId>
    </dependency>
    <dependency>
      <groupId>commons-codec</groupId>
      <artifactId>commons-codec</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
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
