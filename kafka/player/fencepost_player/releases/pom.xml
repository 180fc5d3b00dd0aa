<?xml version="1.0" encoding="UTF-8"?>
<!-- Names the jars that a rehearsal runs. -Dkafka=RELEASE and -Dpart=ARTIFACT choose them. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>fencepost</groupId>
  <artifactId>rehearsal</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>${part}</artifactId>
      <version>${kafka}</version>
    </dependency>
    <!-- Kafka's artifacts leave the choice of a logger to the distribution. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-reload4j</artifactId>
      <version>1.7.36</version>
    </dependency>
  </dependencies>
</project>
