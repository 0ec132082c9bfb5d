# The manual is docs/kubernetes.md.

# The application's image. Required.
image: ""

# Spring properties of members and clients. The chart's own settings override them. For example:
#   raftify.determinism.check: strict
config: {}

http:
  port: 8080
  # The actuator's port, if it is not the same.
  managementPort: 0
  actuatorPath: /actuator

members:
  # Run `raftify remove` before you lower this.
  replicas: 3
  # The first pods create the cluster, and must be a majority at the installation. The others join it.
  founders: 3
  # Kubernetes does not let these two change after the installation.
  storage: 30Gi
  storageClass: ""
  # Spring properties of members only.
  config: {}
  # A larger heap for the state, and a short DNS cache to find replaced pods.
  javaOptions: -XX:MaxRAMPercentage=60 -Dsun.net.inetaddr.ttl=2
  # Set no CPU limit: a throttled member misses heartbeats.
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}

# The members' gRPC service, on port 9101.
grpc:
  # Implied by clients.enabled.
  enabled: false
  # Also serve locks, ShedLock, Spring Integration and Bucket4j.
  coordination: false

# Stateless instances, autoscaled by CPU.
clients:
  enabled: false
  # Defaults to the members' image.
  image: ""
  minReplicas: 2
  maxReplicas: 10
  # The autoscaler's target, in percent of the CPU request.
  cpuUtilization: 70
  # Spring properties of clients only.
  config: {}
  javaOptions: -XX:MaxRAMPercentage=60 -Dsun.net.inetaddr.ttl=2
  resources:
    requests: {cpu: 500m, memory: 512Mi}
    limits: {memory: 512Mi}

# cert-manager: a certificate for each pod, from cert-manager's CSI driver.
# secret: the Secrets <release>-peer-tls and, for the gRPC service, <release>-server-tls and <release>-client-tls.
# none: plaintext, for a closed test network.
tls: cert-manager

backup:
  # s3://bucket/prefix, or a directory. Empty disables scheduled backups.
  location: ""
  # For a directory: the ReadWriteMany claim to mount there.
  claim: ""
  interval: 1h
  keep: 48
  keepDaily: 14
  # The name of a backup to start from if all volumes are empty. Remove it after the restore.
  restore: ""
  s3:
    endpoint: ""
    region: ""
    pathStyle: false
    # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, unless the service account has a role.
    secret: ""

# PodMonitors and alert rules for the Prometheus Operator.
monitoring:
  enabled: false
  # The labels by which your Prometheus selects them.
  labels: {}
  # Prefix of each runbook_url and of the console's links: the address of your copy of the repository, with a trailing slash.
  runbookUrl: ""

# Each list holds NetworkPolicy peers. An empty list admits nobody.
networkPolicy:
  enabled: true
  httpFrom:
    - podSelector: {}
  managementFrom: []
  # Besides the chart's own clients.
  grpcFrom: []

# The rest applies to members and clients.

# How long a pod may take to start. That includes restoring a backup and building indexes.
startupSeconds: 600
env: []
envFrom: []
volumes: []
volumeMounts: []
podAnnotations: {}
# Further fields of the pod, such as imagePullSecrets, serviceAccountName, nodeSelector and tolerations.
podSpec:
  automountServiceAccountToken: false
  # Covers preStop, running effects, Spring Boot's 30 s graceful shutdown and the shutdown snapshot.
  terminationGracePeriodSeconds: 85
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
