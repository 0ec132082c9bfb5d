<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{24} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.raftify" level="info"/>
  <logger name="com.alipay.sofa.jraft" level="warn"/>
  <root level="warn">
    <appender-ref ref="console"/>
  </root>
</configuration>
