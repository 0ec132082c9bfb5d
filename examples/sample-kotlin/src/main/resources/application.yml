# Three members on one machine: run with --spring.profiles.active=n1, n2 and n3.
spring:
  application:
    name: shop

server:
  # The sample has no login, so it answers this machine only.
  address: 127.0.0.1
---
spring.config.activate.on-profile: n1 | n2 | n3
raftify:
  data-dir: target/members/${raftify.node-id}
  cluster:
    name: shop
    peers:
      n1: 127.0.0.1:9091
      n2: 127.0.0.1:9092
      n3: 127.0.0.1:9093
---
spring.config.activate.on-profile: n1
raftify.node-id: n1
server.port: 8081
---
spring.config.activate.on-profile: n2
raftify.node-id: n2
server.port: 8082
---
spring.config.activate.on-profile: n3
raftify.node-id: n3
server.port: 8083
