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
  <artifactId>container</artifactId>
  <name>Quorate container</name>
  <description>One container on one node: its options, LXC's configuration and processes, volumes, root file systems, the setup of
    their files, templates and OCI images, and LXC's side of snapshots and clones. Not for what involves another node or a backup, nor
    for a rule that VMs share</description>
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
      <artifactId>containment</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>operations</artifactId>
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
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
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
      <groupId>org.quorate</groupId>
      <artifactId>testing</artifactId>
    </dependency>
    <dependency>
      <groupId>org.quorate</groupId>
      <artifactId>vm</artifactId>
      <scope>test</scope>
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
