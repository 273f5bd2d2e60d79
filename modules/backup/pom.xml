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
  <artifactId>backup</artifactId>
  <name>Quorate backup</name>
  <description>Backups of VMs and containers: jobs, archive formats, restoring their data, live and file restore, verification and boot
    tests. Not for the names, listing and retention of backups (storage), the datastore's own format (datastore), change tracking and
    running the compressors (blocks), or freezing a VM's file systems (vm)</description>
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
      <groupId>org.quorate</groupId>
      <artifactId>operations</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>datastore</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>storage</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>blocks</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>guest</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>vm</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>container</artifactId>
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
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>blocks</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>guest</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>vm</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>container</artifactId>
      <type>test-jar</type>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin> <!-- later modules' tests use the fixtures -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution><id>fixtures</id><phase>package</phase></execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>suite</id>
      <activation>
        <property><name>suite</name></property>
      </activation>
      <properties>
        <!-- Surefire's JVM runs in its own namespaces, because bridges, ports and processes have fixed names. -->
        <jvm>${project.basedir}/../../tools/laboratory/src/test/own-host/bin/java</jvm>
      </properties>
    </profile>
  </profiles>
</project>
