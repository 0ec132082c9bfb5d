# See docs/contributing/releasing.md. Nothing becomes public until the owner publishes the deployment and the draft.
name: Release

on:
  push:
    tags: ["v[0-9]*"]
  workflow_dispatch:
    inputs:
      version:
        description: The version to build, without a leading v
        required: true
      upload:
        description: Upload the bundle to the Central Portal, and draft a GitHub release
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          # The compatibility tests read the releases from history.
          fetch-depth: 0
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/run

  release:
    needs: verify
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write
    env:
      TAG: ${{ github.event_name == 'push' && github.ref_name || format('v{0}', inputs.version) }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # Without a cache, so that no other job can influence the artifacts.
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: .ci/release "${TAG#v}"
        env:
          RAFTIFY_REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
          RAFTIFY_SIGNING_KEY: ${{ secrets.RAFTIFY_SIGNING_KEY }}
          RAFTIFY_SIGNING_PASSPHRASE: ${{ secrets.RAFTIFY_SIGNING_PASSPHRASE }}
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/release/
          if-no-files-found: error
      - if: github.event_name == 'push' || inputs.upload
        run: .ci/upload "target/release/raftify-${TAG#v}-bundle.zip" https://central.sonatype.com
        env:
          RAFTIFY_CENTRAL_TOKEN: ${{ secrets.RAFTIFY_CENTRAL_TOKEN }}
      # GitHub refuses a target whose workflows differ from the default branch's. A pushed tag needs no target.
      - if: github.event_name == 'push' || inputs.upload
        run: gh release create "$TAG" target/release/* --draft ${TARGET:+--target "$TARGET"} --title "raftify ${TAG#v}" --notes "See CHANGELOG.md."
        env:
          TARGET: ${{ github.event_name == 'workflow_dispatch' && github.sha || '' }}
          GH_TOKEN: ${{ github.token }}
