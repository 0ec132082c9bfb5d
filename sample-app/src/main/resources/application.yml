# Three members on one machine: java -jar sample-app.jar --spring.profiles.active=n1 (n2, n3).
# With --raftify.service.enabled=true, they serve clients: java -jar sample-app.jar --raftify.client.members=127.0.0.1:9101,…
# Everything here can be overridden, for example with --server.port=… or RAFTIFY_CLUSTER_PEERS_N1=….
spring:
  application:
    name: box-office
  grpc:
    server:
      address: ${server.address}
  mvc:
    problemdetails:
      enabled: true
  web:
    error:
      include-message: always

raftify:
  data-dir: target/members/${raftify.node-id}
  cluster:
    name: box-office

server:
  # The sample has no login, so it answers this machine only.
  address: 127.0.0.1

management:
  endpoints:
    web:
      exposure:
        include: health, metrics, prometheus, raft, raftbackup, raftbackups, raftconsole, rafttimers
  endpoint:
    # For the same reason, whoever is on this machine may change the cluster: see raftify-cli.
    raft:
      access: unrestricted
    raftbackup:
      access: read-only
    rafttimers:
      show-values: always
    health:
      show-details: always
      probes:
        enabled: true
---
# Every member has the same list.
spring.config.activate.on-profile: n1 | n2 | n3
raftify.cluster.peers:
  n1: 127.0.0.1:9091
  n2: 127.0.0.1:9092
  n3: 127.0.0.1:9093
---
spring.config.activate.on-profile: n1
raftify.node-id: n1
server.port: 8081
spring.grpc.server.port: 9101
---
spring.config.activate.on-profile: n2
raftify.node-id: n2
server.port: 8082
spring.grpc.server.port: 9102
---
spring.config.activate.on-profile: n3
raftify.node-id: n3
server.port: 8083
spring.grpc.server.port: 9103
