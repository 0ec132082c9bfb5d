name: Suites

on:
  workflow_dispatch:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

jobs:
  suite-names:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: |
          names=$(.ci/suite --list | jq -cRn '[inputs]')
          echo "names=$names" >>"$GITHUB_OUTPUT"

  suite:
    needs: suite-names
    # .ci/install-tools needs conda, which the image of Ubuntu 26.04 lacks.
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        suite: ${{ fromJSON(needs.suite-names.outputs.names) }}
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests build the last release from history.
          fetch-depth: 0
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      # The class paths of a built release point into the Maven repository, so both must come from one cache entry.
      - id: cache
        uses: actions/cache/restore@v5
        with:
          path: |
            ~/.m2
            ~/.cache/raftify-releases
          key: suites-${{ hashFiles('**/pom.xml', '**/Release.java', '**/ReleaseBuild.java') }}
          restore-keys: suites-${{ hashFiles('**/pom.xml', '**/Release.java', '**/ReleaseBuild.java') }}-
      - name: Let root use the cached directories
        run: |
          for directory in .m2 .cache/raftify-releases; do
            mkdir -p "$HOME/$directory"
            sudo mkdir -p "/root/$directory"
            sudo mount --bind "$HOME/$directory" "/root/$directory"
          done
      - run: sudo env PATH="$PATH:$CONDA/bin" .ci/install-tools
      - if: matrix.suite == 'pods'
        run: |
          kind create cluster --name raftify --kubeconfig "$RUNNER_TEMP/kubeconfig" --wait 2m
          node=$(docker inspect -f '{{.NetworkSettings.Networks.kind.IPAddress}}' raftify-control-plane)
          for network in 10.96.0.0/16 10.244.0.0/16; do sudo ip route add "$network" via "$node"; done
          echo "RAFTIFY_KUBECONFIG=$RUNNER_TEMP/kubeconfig" >>"$GITHUB_ENV"
          echo "RAFTIFY_LOAD_IMAGE=kind load docker-image --name raftify" >>"$GITHUB_ENV"
      # As root, since some rigs need network namespaces and disks of their own. Each night plays other seeds.
      - run: |
          sudo --preserve-env=JAVA_HOME,RAFTIFY_KUBECONFIG,RAFTIFY_LOAD_IMAGE env PATH="$PATH" .ci/run ${{ matrix.suite }} \
            -Dchaos.strict=true -Dchaos.operator.rounds=30 -Dchaos.clusters=2 \
            -Dchaos.seed="$(date +%Y%m%d)00000" -Draftify.test.seed="$(date +%Y%m%d)"
      # An entry for each suite would exceed the quota of the cache. This suite builds the last release.
      - id: readable
        if: matrix.suite == 'checks' && !steps.cache.outputs.cache-matched-key
        run: sudo chown -R "$USER" ~/.m2 ~/.cache/raftify-releases
      - if: steps.readable.outcome == 'success'
        uses: actions/cache/save@v5
        with:
          path: |
            ~/.m2
            ~/.cache/raftify-releases
          key: ${{ steps.cache.outputs.cache-primary-key }}-${{ matrix.suite }}
      # The upload fails at a directory that only root can read.
      - if: failure()
        run: sudo chown -R "$USER" "$GITHUB_WORKSPACE"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: suite-${{ matrix.suite }}
          path: |
            **/target/surefire-reports/
            **/target/failsafe-reports/
            tests/raftify-system-tests/target/drills/**/*.log
            tests/raftify-compatibility/target/rolling-upgrade/*/*.log
            tests/raftify-deployment-tests/target/deployments/*/*.*
            tests/raftify-compatibility/target/publication/*.log
