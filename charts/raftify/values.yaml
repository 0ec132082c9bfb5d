# The manual is docs/kubernetes.md.

# The application's image. Required.
image: ""

# The members' raftify.cluster.name, and the only cluster that the clients call. An existing cluster must keep its name.
# If empty, the application names the cluster, and a client stays with the one that answers first.
clusterName: ""

# Spring properties of members and clients. The chart's own settings override them. For example:
#   raftify.proposal.timeout: 10s
config: {}

http:
  port: 8080
  # The actuator's port, if it is not the same. Without one, probes and scrapes wait behind the requests of an overload, and fail.
  managementPort: 0
  actuatorPath: /actuator

members:
  # Lower this by one at a time, and then run `raftify remove` for the stopped pod.
  # From two members to one, run `raftify remove` first.
  replicas: 3
  # The first pods create the cluster, and must be a majority at the installation. The others join it.
  founders: 3
  # Leave a pod pending rather than put two members on one node, whose failure would stop the cluster or lose its data.
  requireSeparateNodes: true
  # How long the Services still route to a member that cannot serve. The default is four times the
  # raftify.election.timeout in these values, and at least 4. It must outlast an election. So set it yourself if that
  # timeout comes from the image, a Secret or a ConfigMap, where the chart cannot see it.
  # unreadySeconds: 20
  # Kubernetes does not let these two change after the installation.
  storage: 30Gi
  storageClass: ""
  # Spring properties of members only.
  config: {}
  # Derive raftify.deployment.revision from image, config, members.config, members.javaOptions, env, envFrom, volumes and
  # volumeMounts, so that every change of them is deployed as another build. A revision in these values takes precedence.
  # So does one in the environment or a system property, but not one in the application's own application.properties.
  # The -X options in members.javaOptions do not count.
  # This is off by default, because even a new log level then has the cost of a deployment.
  deriveRevision: false
  # A larger heap for the state, and a short DNS cache to find replaced pods.
  javaOptions: -XX:MaxRAMPercentage=60 -Dsun.net.inetaddr.ttl=2 -Djava.security.properties=/etc/raftify/config/dns.security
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
  # Add the Service <release>-grpc, one address for all ready members.
  service: false

# Stateless instances, autoscaled by CPU.
clients:
  # To add clients to a running cluster, first apply grpc.enabled on its own.
  enabled: false
  # Defaults to the members' image.
  image: ""
  # Call grpc.service instead of each member. Scaling the members then restarts no client, but most calls take one more hop.
  # In a running cluster, first apply grpc.service on its own.
  useService: false
  minReplicas: 2
  maxReplicas: 10
  # The autoscaler's target, in percent of the CPU request.
  cpuUtilization: 70
  # Spring properties of clients only.
  config: {}
  javaOptions: >-
    -XX:MaxRAMPercentage=60 -Dsun.net.inetaddr.ttl=2 -Dnetworkaddress.cache.ttl=2
    -Djava.security.properties=/etc/raftify/config/dns.security
  resources:
    requests: {cpu: 500m, memory: 512Mi}
    limits: {memory: 512Mi}

# cert-manager: a certificate for each pod, from cert-manager's CSI driver.
# secret: your own Secrets, each with tls.crt, tls.key and ca.crt. Only the gRPC service needs the last two.
#   <release>-peer-tls is from the peers' CA, with the usages serverAuth and clientAuth. Its DNS names are the names of
#     all members, such as <release>-0. Wildcards do not match.
#   <release>-server-tls is from the CA for gRPC, with the usage serverAuth. Its DNS name is
#     *.<release>-members.<namespace>.svc. With grpc.service, it also needs <release>-grpc.<namespace>.svc.
#   <release>-client-tls is from the CA for gRPC, with the usage clientAuth. It needs no DNS name.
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
  # The id of a restored cluster, whose pause ends when one pod is deleted. `raftify resume` needs no restart.
  resume: ""
  # The ids of earlier clusters whose data you give up.
  abandoned: []
  s3:
    endpoint: ""
    region: ""
    pathStyle: false
    # A Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, unless the service account has a role.
    secret: ""

# PodMonitors and alert rules for the Prometheus Operator. The rules cover this release only.
# The application must expose its prometheus endpoint.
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

# How long a pod may take to start. That includes restoring a backup, rewriting stored maps and building indexes.
# After a change of a stored map's value type, the default covers about 10 million rows of 300 bytes, at a cautious 18,000 rows a second.
startupSeconds: 600
# How long the liveness probe may fail before a pod restarts. Under overload, the probe waits behind the requests.
# 30 gives Kubernetes' own default of three failed probes.
livenessSeconds: 300
env: []
envFrom: []
volumes: []
volumeMounts: []
podAnnotations: {}
# Further fields of the pod, such as imagePullSecrets, serviceAccountName, nodeSelector and tolerations.
# By default, pods meet the restricted Pod Security Standard, and have a read-only root file system.
# An affinity is added to the chart's rules. topologySpreadConstraints replace its preference for different nodes and zones.
podSpec:
  automountServiceAccountToken: false
  # Covers preStop (5 s), the web server (30 s), ShedLock (40 s), effects (10 s) and the shutdown snapshot (20 s).
  terminationGracePeriodSeconds: 120
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
