<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.pdtoolkit</groupId>
    <artifactId>pd-node</artifactId>
    <version>0.11.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>pd-units</artifactId>
  <name>pd-units</name>
  <description>Notations and file formats that pd-node and pdctl share.</description>

  <dependencies>
    <dependency>
      <groupId>commons-io</groupId>
      <artifactId>commons-io</artifactId>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
      <!-- Only the modules that read JSON or YAML need Jackson and SnakeYAML. -->
      <optional>true</optional>
    </dependency>
  </dependencies>
</project>
