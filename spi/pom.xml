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

  <artifactId>spi</artifactId>
  <packaging>pom</packaging>
  <name>spi</name>
  <description>The storage SPI and its compatibility kit.</description>

  <modules>
    <module>api</module>
    <module>tck</module>
    <module>encryption</module>
  </modules>
</project>
