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
  <artifactId>datastore</artifactId>
  <name>Quorate datastore</name>
  <description>The deduplicating backup format: chunks, indexes, encryption, verification, garbage collection and sync. Not for
    reading a guest's disks (backup), retention (storage) or schedules (health)</description>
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
      <artifactId>operations</artifactId>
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

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <environmentVariables>
            <LC_ALL>C.UTF-8</LC_ALL> <!-- as the launcher sets it: names from SMB servers are not ASCII -->
          </environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
