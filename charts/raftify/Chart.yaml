apiVersion: v2
name: raftify
description: Runs a Spring Boot application that uses raftify, as members and optional clients
# Helm requires this field. A release replaces it with its own version.
version: 0.1.0
# for the sleep action of preStop
kubeVersion: ">=1.30.0-0"
