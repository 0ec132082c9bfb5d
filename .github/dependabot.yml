version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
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
