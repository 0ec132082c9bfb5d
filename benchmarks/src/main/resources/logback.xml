<configuration>
  <!-- to standard error, which goes to a file for each process: standard output carries the answers -->
  <appender name="ERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{30} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="com.alipay.sofa.jraft" level="WARN"/>
  <logger name="org.apache.zookeeper" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="ERR"/>
  </root>
</configuration>
