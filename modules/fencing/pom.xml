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
  <artifactId>fencing</artifactId>
  <name>Quorate fencing</name>
  <description>Leases, the fencing ledger, fence agents, watchdog drivers and the storage barrier. Not for the configured lease and
    watchdog timeout (ha), nor for where a fenced node's guests go (ha)</description>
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
      <artifactId>containment</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>testing</artifactId>
    </dependency>
  </dependencies>
  <profiles>
    <profile>
      <id>suite</id>
      <activation>
        <property><name>suite</name></property>
      </activation>
      <properties>
        <!-- Surefire's JVM runs in its own namespaces, because tests flush its nftables rules. -->
        <jvm>${project.basedir}/../../tools/laboratory/src/test/own-host/bin/java</jvm>
      </properties>
    </profile>
  </profiles>
</project>
