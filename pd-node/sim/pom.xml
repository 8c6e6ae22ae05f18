<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.pdtoolkit</groupId>
    <artifactId>pd-node</artifactId>
    <version>0.7.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>pd-sim</artifactId>
  <name>pd-sim</name>
  <description>Deterministic simulation of whole members under faults, and checkers for client histories.</description>

  <properties>
    <test.jvm.arguments>${test.jvm.computing}</test.jvm.arguments>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>pd-member</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>pd-placement</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>pd-cluster</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>pd-api</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>pd-tools</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The simulated operator follows the verdict of 'pdctl recover'. -->
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>pdctl</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>pdctl-client</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>storage-file</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>storage-tck</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>pd-raft</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.logging.log4j</groupId>
      <artifactId>log4j-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
