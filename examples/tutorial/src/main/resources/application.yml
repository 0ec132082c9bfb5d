raftify:
  data-dir: ./data/${raftify.node-id}
  cluster:
    name: cards
    peers:
      n1: 127.0.0.1:9091
      n2: 127.0.0.1:9092
      n3: 127.0.0.1:9093

# The service has no login, and its actuator can change the cluster, so it listens on loopback only.
server.address: 127.0.0.1
management.endpoints.web.exposure.include: health, raft, raftconsole
management.endpoint.raft.access: unrestricted
