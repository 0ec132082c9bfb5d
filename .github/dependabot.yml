version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # jnr-ffi must bring the ASM that raftify-spring uses.
      asm:
        patterns: ["org.ow2.asm:*", "com.github.jnr:*"]
      plugins:
        patterns: ["org.apache.maven.plugins:*"]
    ignore:
      # These follow the versions that Spring Boot manages. Change them together with it.
      - dependency-name: "io.grpc:*"
      - dependency-name: "com.google.protobuf:*"
      - dependency-name: "org.jetbrains.kotlin:*"

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
    groups:
      actions:
        patterns: ["*"]

  - package-ecosystem: docker
    directory: /sample-app
    schedule:
      interval: weekly
