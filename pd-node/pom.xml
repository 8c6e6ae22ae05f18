<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.pdtoolkit</groupId>
    <artifactId>pd-toolkit</artifactId>
    <version>0.11.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>pd-node</artifactId>
  <packaging>pom</packaging>
  <name>pd-node</name>
  <description>The server process and its layers.</description>

  <modules>
    <module>units</module>
    <module>test-support</module>
    <module>api-model</module>
    <module>raft</module>
    <module>kv</module>
    <module>http</module>
    <module>member</module>
    <module>schedule</module>
    <module>placement</module>
    <module>wire</module>
    <module>net</module>
    <module>cluster</module>
    <module>config</module>
    <module>etcd-api</module>
    <module>pd-api</module>
    <module>tools</module>
    <module>sim</module>
    <module>server</module>
    <module>dist</module>
    <module>tests</module>
  </modules>

  <profiles>
    <profile>
      <id>bench</id>
      <modules>
        <module>raft/bench</module>
      </modules>
    </profile>
  </profiles>
</project>
