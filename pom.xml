<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>org.quorate</groupId>
  <artifactId>quorate</artifactId>
  <version>0.5.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Quorate</name>
  <description>Clustering and high availability for QEMU/KVM hosts</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <!-- A module may depend only on modules listed before it, as far as ARCHITECTURE.md allows. ArchitectureTest in
       dist enforces this. -->
  <modules>
    <module>tools/testing</module> <!-- for the tests of all others -->
    <module>modules/model</module>
    <module>modules/linux</module>
    <module>modules/tree</module>
    <module>modules/containment</module>
    <module>modules/operations</module>
    <module>modules/corosync</module>
    <module>modules/clusterfs</module>
    <module>modules/fencing</module>
    <module>modules/ha</module>
    <module>modules/datastore</module>
    <module>modules/storage</module>
    <module>modules/ceph</module>
    <module>modules/firewall</module>
    <module>modules/remote</module>
    <module>modules/blocks</module>
    <module>modules/guest</module>
    <module>modules/vm</module>
    <module>modules/container</module>
    <module>modules/backup</module>
    <module>modules/migration</module>
    <module>modules/offsite</module>
    <module>modules/access</module>
    <module>modules/host</module>
    <module>modules/cluster</module>
    <module>modules/metrics</module>
    <module>modules/notifications</module>
    <module>modules/health</module>
    <module>modules/update</module>
    <module>modules/validation</module>
    <module>modules/preflight</module>
    <module>modules/web</module>
    <module>modules/api</module>
    <module>modules/cli</module>
    <module>tools/simulator</module>
    <module>tools/laboratory</module>
    <module>tools/benchmarks</module>
    <module>dist</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>
    <bouncycastle.version>1.87</bouncycastle.version>
    <errorprone.version>2.54.0</errorprone.version>
    <helidon.version>4.5.5</helidon.version>
    <jackson.version>3.3.1</jackson.version>
    <jacoco.version>0.8.16</jacoco.version>
    <jmh.version>1.37</jmh.version>
    <junit.version>6.1.3</junit.version>
    <nullaway.version>0.14.4</nullaway.version>
    <!-- The compiler's checks; the profile quick leaves them out, which changes no class file. Each can fail the build:
         a warning that nobody reads costs as much time as an error. -->
    <lint.main>-Xplugin:ErrorProne -XepDisableWarningsInGeneratedCode -XepDisableAllWarnings -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -Xep:CatchAndPrintStackTrace:ERROR -Xep:DefaultCharset:ERROR -Xep:DoubleCheckedLocking:ERROR -Xep:EqualsGetClass:ERROR -Xep:FallThrough:ERROR -Xep:Finally:ERROR -Xep:FutureReturnValueIgnored:ERROR -Xep:HidingField:ERROR -Xep:IntLongMath:ERROR -Xep:ListRemoveAmbiguous:ERROR -Xep:MissingCasesInEnumSwitch:ERROR -Xep:MissingOverride:ERROR -Xep:ModifiedButNotUsed:ERROR -Xep:NarrowCalculation:ERROR -Xep:NonAtomicVolatileUpdate:ERROR -Xep:ObjectToString:ERROR -Xep:StreamResourceLeak:ERROR -Xep:SynchronizeOnNonFinalField:ERROR -Xep:ThreadJoinLoop:ERROR -Xep:UnsynchronizedOverridesSynchronized:ERROR -Xep:WaitNotInLoop:ERROR -XepExcludedPaths:${lint.excluded}</lint.main>
    <lint.test>-Xplugin:ErrorProne -XepDisableAllWarnings -Xep:NullAway:OFF -XepExcludedPaths:${lint.excluded}</lint.test>
    <lint.excluded>none</lint.excluded> <!-- a regular expression for paths, from the gate -->
    <!-- What a test JVM needs: native access for the FFM API; the agents' own warning is noise.
         Classes are not verified, which shortens each start; the lab's daemons and their training runs do verify them. -->
    <test.jvm.args>--enable-native-access=ALL-UNNAMED -XX:+EnableDynamicAgentLoading -Xss4m -XX:+UseTransparentHugePages -XX:-UsePerfData -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</test.jvm.args>
    <!-- Most modules' tests take seconds, so JIT optimization costs more than it saves. -->
    <test.jvm.speed>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</test.jvm.speed>
    <!-- For tests that need C2: its thresholds are twenty times the default. -->
    <test.jvm.hot>-XX:Tier4InvocationThreshold=100000 -XX:Tier4MinInvocationThreshold=12000 -XX:Tier4CompileThreshold=300000 -XX:Tier4BackEdgeThreshold=800000 -XX:+UseSerialGC</test.jvm.hot>
    <test.jvm.more /> <!-- from ./check: coverage, the temporary directory -->
    <test.compiled>${maven.test.skip}</test.compiled>
    <maven.test.skip>false</maven.test.skip>
    <test.concurrent>false</test.concurrent>
    <test.jvms>1</test.jvms>
    <test.reports>${project.build.directory}/surefire-reports</test.reports>
    <!-- Jazzer's instrumentation, wanted only while it searches (bin/fuzz). -->
    <fuzz.hooks>false</fuzz.hooks>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>testing</artifactId><version>${project.version}</version><scope>test</scope></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>model</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>linux</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>tree</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>containment</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>corosync</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>clusterfs</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>fencing</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>ha</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>datastore</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>storage</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>ceph</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>firewall</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>remote</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>blocks</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>blocks</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>guest</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>guest</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>vm</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>vm</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>container</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>container</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>backup</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>backup</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>migration</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>migration</artifactId><version>${project.version}</version><type>test-jar</type><scope>test</scope></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>offsite</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>operations</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>access</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>host</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>metrics</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>notifications</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>health</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>update</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>validation</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>preflight</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>web</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>simulator</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>lab</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>org.quorate</groupId><artifactId>bench</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.helidon.webserver</groupId><artifactId>helidon-webserver</artifactId><version>${helidon.version}</version></dependency>
      <dependency><groupId>org.apache.httpcomponents.client5</groupId><artifactId>httpclient5</artifactId><version>5.7</version></dependency>
      <dependency><groupId>org.eclipse.angus</groupId><artifactId>angus-mail</artifactId><version>2.0.5</version></dependency>
      <dependency>
        <groupId>com.github.jknack</groupId><artifactId>handlebars</artifactId><version>4.6.1</version>
        <exclusions> <!-- only for helpers written in JavaScript -->
          <exclusion><groupId>org.openjdk.nashorn</groupId><artifactId>*</artifactId></exclusion>
          <exclusion><groupId>org.ow2.asm</groupId><artifactId>*</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>io.github.java-diff-utils</groupId><artifactId>java-diff-utils</artifactId><version>4.18</version></dependency>
      <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><version>3.55.0.0</version></dependency>
      <dependency><groupId>tools.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><version>0.9.7</version></dependency>
      <dependency><groupId>org.shredzone.acme4j</groupId><artifactId>acme4j-client</artifactId><version>4.0.0</version></dependency>
      <dependency><groupId>dnsjava</groupId><artifactId>dnsjava</artifactId><version>3.7.1</version></dependency>
      <dependency><groupId>com.webauthn4j</groupId><artifactId>webauthn4j-core</artifactId><version>0.32.0.RELEASE</version></dependency>
      <dependency><groupId>commons-codec</groupId><artifactId>commons-codec</artifactId><version>1.23.0</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>4.7.7</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcprov-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcutil-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>2.0.20</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><version>2.0.20</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>1.0.1</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>1.5.1</version><scope>test</scope></dependency>
      <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer-junit</artifactId><version>0.30.0</version><scope>test</scope></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.27.7</version><scope>test</scope></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>4.4.1</version></dependency>
    </dependencies>
  </dependencyManagement>

  <!-- Every module: null annotations, and the tests' two libraries. -->
  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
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
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version>
          <executions>
            <!-- For the modules that give it a phase. Also in a build without tests, because Maven resolves the jar anyway. -->
            <execution>
              <id>fixtures</id>
              <phase>none</phase>
              <goals><goal>test-jar</goal></goals>
              <configuration><skip>false</skip></configuration>
            </execution>
          </executions>
        </plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId><version>3.8.1</version></plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Quorate needs Maven 3.10 or newer, and this is ${maven.version}: see "Build tools" in docs/start/installing.md.</message>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Quorate needs a JDK 25 or newer, and Maven runs on ${java.version}: set JAVA_HOME to what bin/find-jdk prints.</message>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <!-- In Maven's own JVM, which is warm: .mvn/jvm.config opens javac's internals for Error Prone. -->
          <fork>false</fork>
          <showWarnings>true</showWarnings>
          <compilerArgs>
            <arg>-parameters</arg>
            <arg>-XDcompilePolicy=simple</arg>
            <arg>--should-stop=ifError=FLOW</arg>
            <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
            <!-- Otherwise the JVM generates code for each string concatenation on first use, which delays a
                 failover. -->
            <arg>-XDstringConcat=inline</arg>
            <arg>${lint.main}</arg>
          </compilerArgs>
          <annotationProcessorPaths>
            <path>
              <groupId>com.google.errorprone</groupId>
              <artifactId>error_prone_core</artifactId>
              <version>${errorprone.version}</version>
            </path>
            <path>
              <groupId>com.uber.nullaway</groupId>
              <artifactId>nullaway</artifactId>
              <version>${nullaway.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <!-- Tests get Error Prone but not NullAway: a null there just fails the test. -->
          <execution>
            <id>default-testCompile</id>
            <configuration>
                <skip>${test.compiled}</skip>
                <compilerArgs combine.self="override">
                  <arg>-parameters</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>-XDstringConcat=inline</arg>
                  <arg>${lint.test}</arg>
                </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <argLine>${test.jvm.args} ${test.jvm.speed} ${test.jvm.more}</argLine>
          <forkCount>${test.jvms}</forkCount>
          <groups>none() | jazzer</groups> <!-- any other tag names a suite; @FuzzTest brings this one -->
          <reportsDirectory>${test.reports}</reportsDirectory>
          <trimStackTrace>false</trimStackTrace>
          <environmentVariables>
            <QUORATE_ALLOW_EMULATION>1</QUORATE_ALLOW_EMULATION> <!-- test machines need no KVM -->
          </environmentVariables>
          <properties>
            <configurationParameters>
              jazzer.hooks = ${fuzz.hooks}
              <!-- Only for the classes that ask for it with @Execution(CONCURRENT). -->
              junit.jupiter.execution.parallel.enabled = ${test.concurrent}
              junit.jupiter.execution.parallel.config.strategy = fixed
              junit.jupiter.execution.parallel.config.fixed.parallelism = 6
              junit.jupiter.execution.parallel.config.executor-service = worker_thread_pool
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <googleJavaFormat>
              <version>2.0.0</version>
            </googleJavaFormat>
            <removeUnusedImports />
          </java>
        </configuration>
        <executions>
          <execution>
            <phase>verify</phase>
            <goals>
              <goal>check</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Builds without checks, as ./lab does. -->
      <id>quick</id>
      <properties>
        <lint.main>-Xdiags:compact</lint.main>
        <lint.test>-Xdiags:compact</lint.test>
        <maven.test.skip>true</maven.test.skip>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <annotationProcessorPaths combine.self="override" />
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Runs tests that have just been compiled, without looking for changes. -->
      <id>compiled</id>
      <properties>
        <maven.main.skip>true</maven.main.skip>
        <maven.resources.skip>true</maven.resources.skip>
        <test.compiled>true</test.compiled>
        <exec.skip>true</exec.skip>
      </properties>
    </profile>
    <profile>
      <!-- -Dsuite=NAME: the tests with that tag, one class at a time. They need root and what ./check installs. -->
      <id>suite</id>
      <activation>
        <property><name>suite</name></property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <groups>${suite}</groups>
              <forkCount>1</forkCount>
              <runOrder>alphabetical</runOrder>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
