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

  <artifactId>pd-wire</artifactId>
  <name>pd-wire</name>
  <description>Protocol buffers, generated stubs and the error catalogue.</description>

  <dependencies>
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>storage-api</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
    </dependency>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-stub</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>pd-units</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- The generated messages are Serializable, but have lists, and their switches fall through. -->
          <compilerArgs combine.children="append">
            <arg>-Xlint:-serial,-fallthrough</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.xolstice.maven.plugins</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>messages</id>
            <goals>
              <goal>compile</goal>
            </goals>
            <!-- The differential tester reads the descriptors. -->
            <configuration>
              <writeDescriptorSet>true</writeDescriptorSet>
              <includeDependenciesInDescriptorSet>true</includeDependenciesInDescriptorSet>
              <descriptorSetOutputDirectory>${project.build.directory}/descriptors</descriptorSetOutputDirectory>
              <descriptorSetFileName>messages.desc</descriptorSetFileName>
            </configuration>
          </execution>
          <execution>
            <id>stubs</id>
            <goals>
              <goal>compile-custom</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
