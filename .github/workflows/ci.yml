name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

env:
  # The tests of stored bytes and hashes
  JACKSON_TESTS: 'io/raftify/replication/encoding/**/*Tests,io/raftify/replication/hash/*Tests,io/raftify/replication/stored/*Tests,*Value*Tests,CborCommandCodecTests,StateEvolutionTests,*DataTests'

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
      - if: github.event_name != 'schedule'
        run: .ci/run
      - if: github.event_name == 'schedule'
        # As root, since some tests mount disks of their own. Each night plays other seeds.
        run: |
          sudo --preserve-env=JAVA_HOME env PATH="$PATH" .ci/run \
            -Dchaos.simulated.rounds=40000 -Dchaos.seed="$(date +%Y%m%d)00000" -Draftify.test.seed="$(date +%Y%m%d)"
      # The upload fails at a directory that only root can read.
      - if: failure()
        run: sudo chown -R "$USER" "$GITHUB_WORKSPACE"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-output-jdk-25
          path: |
            **/target/surefire-reports/
            **/target/failsafe-reports/
            tests/raftify-system-tests/target/drills/**/*.log

  manual:
    # The image of Ubuntu 26.04 has no conda.
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B -Papi -pl :raftify-compatibility -am -Dmaven.test.skip package
      - run: |
          "$CONDA/bin/conda" create -qy -p "$RUNNER_TEMP/mkdocs" --override-channels -c conda-forge mkdocs=1.6 mkdocs-material=9.7
          "$RUNNER_TEMP/mkdocs/bin/mkdocs" build --strict
        env:
          RAFTIFY_SOURCE_URL: ${{ github.server_url }}/${{ github.repository }}/blob/${{ github.sha }}
      - uses: actions/upload-artifact@v7
        with:
          name: manual
          path: target/site

  mutations:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # The day of the week selects the share, so each mutation runs once a week.
      - run: tests/mutations/run --share "$(date -u +%u)/7"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: mutation-logs
          path: target/mutations/**/*.log

  newest-jackson:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B -Pnewest-jackson -pl :raftify-compatibility -am package -Dtest="$JACKSON_TESTS"

  latest-jackson:
    # Gives early notice of a Jackson that changes stored bytes or hashes. Its result depends on the day, so no push runs it.
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # The annotations have their own version, which Jackson's BOM names.
      - shell: bash
        run: |
          bom=https://repo.maven.apache.org/maven2/tools/jackson/jackson-bom
          version=$(curl -fsS --retry 3 "$bom/maven-metadata.xml" | grep -oP '(?<=<version>)3[0-9.]+(?=<)' | sort -V | tail -n 1)
          annotations=$(curl -fsS --retry 3 "$bom/$version/jackson-bom-$version.pom" | grep -oP '(?<=<jackson.version.annotations>)[^<]+')
          echo "Jackson $version, with the annotations $annotations"
          ./mvnw -B -Pnewest-jackson -Djackson.version="$version" -Djackson-annotations.version="$annotations" \
            -pl :raftify-compatibility -am package -Dtest="$JACKSON_TESTS"

  platforms:
    # raftify is untested on these systems, so their result blocks nothing.
    if: github.event_name != 'pull_request'
    continue-on-error: true
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        os: [windows-latest, macos-latest]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: ./mvnw -B --fail-at-end -Pci verify
        shell: bash
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-output-${{ matrix.os }}
          path: |
            **/target/surefire-reports/
            **/target/failsafe-reports/
