# The jar comes from the build: ./mvnw -pl sample-app -am -DskipTests package
FROM eclipse-temurin:25-jre AS jar
WORKDIR /jar
COPY target/sample-app.jar application.jar
RUN java -Djarmode=tools -jar application.jar extract --layers --destination layers

FROM eclipse-temurin:25-jre
WORKDIR /application
COPY --from=jar /jar/layers/dependencies/ ./
COPY --from=jar /jar/layers/spring-boot-loader/ ./
COPY --from=jar /jar/layers/snapshot-dependencies/ ./
COPY --from=jar /jar/layers/application/ ./
# The training run sells seats on three members on loopback, and deletes their data. See docs/startup.md.
RUN java -cp application.jar io.raftify.sample.training.TrainingRun application.jar application.aot
RUN mkdir /data && chown 10001:10001 /data
USER 10001:10001
VOLUME /data
# The sample answers its own machine only, which nobody else is on in a container.
ENV SERVER_ADDRESS=0.0.0.0
# A short warm-up at the cost of peak throughput. For the reverse, set the variable to an empty value.
ENV JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1
EXPOSE 8080 9090
# The cached adapters are machine code for the processor that has built the image.
# In a small container, the default initial heap cannot hold the cached objects.
ENTRYPOINT ["java", "-XX:AOTCache=application.aot", "-XX:MinHeapSize=64m", "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching", "-jar", "application.jar"]
