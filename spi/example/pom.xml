<?xml version="1.0" encoding="UTF-8"?>
<!-- A standalone project: it has no parent, and the build of pd-toolkit does not include it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>com.example</groupId>
  <artifactId>storage-sqlite</artifactId>
  <version>1.0</version>
  <description>An example storage backend for pd-node. See guides/storage-backend.md in its documentation.</description>

  <properties>
    <pd-toolkit.version>0.11.0</pd-toolkit.version>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Receives the jars to copy into the plugin directory. -->
    <plugin.directory>${project.build.directory}/plugin</plugin.directory>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>storage-api</artifactId>
      <version>${pd-toolkit.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.xerial</groupId>
      <artifactId>sqlite-jdbc</artifactId>
      <version>3.55.0.0</version>
    </dependency>
    <dependency>
      <groupId>org.pdtoolkit</groupId>
      <artifactId>storage-tck</artifactId>
      <version>${pd-toolkit.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <excludedGroups>long</excludedGroups>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration>
          <outputDirectory>${plugin.directory}</outputDirectory>
          <archive>
            <manifestEntries>
              <!-- The options for "pd-node storage test", as in SqliteKitTest. -->
              <Storage-Kit-Options>page-bytes=1024,wal-pages=8</Storage-Kit-Options>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${plugin.directory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
