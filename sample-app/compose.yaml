# Three members of the sample, at http://localhost:8081 to 8083.
name: box-office

x-member: &member
  image: box-office:1
  pull_policy: never
  environment:
    RAFTIFY_NODE_ID: $${HOSTNAME}
    RAFTIFY_DATA_DIR: /data/member
    RAFTIFY_CLUSTER_PEERS_N1: n1:9090
    RAFTIFY_CLUSTER_PEERS_N2: n2:9090
    RAFTIFY_CLUSTER_PEERS_N3: n3:9090
    # Members talk in a network of their own, and their port is not published.
    RAFTIFY_TRANSPORT_ALLOW_INSECURE: "true"
  stop_grace_period: 45s

services:
  n1:
    <<: *member
    # Builds the image for all three.
    build: .
    hostname: n1
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["n1:/data"]
  n2:
    <<: *member
    hostname: n2
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["n2:/data"]
  n3:
    <<: *member
    hostname: n3
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["n3:/data"]

volumes:
  n1:
  n2:
  n3:
