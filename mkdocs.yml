# The manual as a site, with MkDocs 1.6 and its Material theme (conda-forge: mkdocs, mkdocs-material).
#   ./mvnw -Papi -pl :raftify-compatibility -am -Dmaven.test.skip package    # optional: the Javadoc, which the site then includes
#   mkdocs serve            # preview
#   mkdocs build --strict   # write target/site, and fail on a broken link or an unlisted page
site_name: raftify for Spring
site_dir: target/site
use_directory_urls: false
hooks: [docs/source_links.py]
exclude_docs: |
  *.py
  __pycache__/
not_in_nav: |
  contributing/decisions/0*.md

extra:
  # Where the repository's files can be browsed, such as https://github.com/OWNER/NAME/blob/main.
  source_url: !ENV [RAFTIFY_SOURCE_URL, ""]
  generator: false

validation:
  omitted_files: warn
  unrecognized_links: warn
  anchors: warn

theme:
  name: material
  font: false
  features: [content.code.copy, navigation.footer, search.highlight]

extra_css: [site.css]

markdown_extensions:
  - pymdownx.superfences
  - sane_lists
  - toc:
      permalink: true

# The same groups as docs/README.md.
nav:
  - Index: README.md
  - Guide:
      - Concepts: concepts.md
      - Build a service: tutorial.md
      - Commands and queries: guide/commands-and-queries.md
      - State: guide/state.md
      - Retries: guide/retries.md
      - Time and effects: guide/time-and-effects.md
      - Test the service: guide/testing.md
      - Deploy a change: guide/deploying.md
      - Recover from a failure: guide/recovering.md
  - Start:
      - Use cases: use-cases.md
      - Getting started: getting-started.md
      - From raftify for Rust: raftify-comparison.md
  - Write beans:
      - Commands: commands.md
      - Queries: queries.md
      - Errors and retries: retries.md
      - Determinism: determinism.md
      - Cluster time: time.md
      - Testing: testing.md
      - Kotlin: kotlin.md
      - Annotations: annotations.md
  - State:
      - State: state.md
      - Supported types: types.md
      - Converters: converters.md
      - Large state: large-state.md
      - Indexes: indexes.md
      - Bulk changes: bulk-changes.md
      - Erasure: erasure.md
  - React:
      - Timers: timers.md
      - Effects: effects.md
      - Events: events.md
      - Locks: locks.md
      - Leader-only tasks: leader-only.md
      - Recipes: recipes.md
  - Databases:
      - Beside a database: database.md
      - Journals: journals.md
      - From a JPA application: from-jpa.md
      - Move a running service: moving.md
  - Clients:
      - Client mode: clients.md
      - Remote clients: remote-clients.md
  - Change:
      - Changing commands: changing-commands.md
      - Changing state: changing-state.md
      - Upgrading raftify: upgrading.md
      - Opening old data: old-data.md
  - Run:
      - Production: production.md
      - Security: security.md
      - Kubernetes: kubernetes.md
      - Monitoring: monitoring.md
      - Membership: membership.md
      - Startup time: startup.md
      - Storage: storage.md
      - Actuator API: actuator.md
  - Recover:
      - Troubleshooting: troubleshooting.md
      - Member states: member-states.md
      - Backup and recovery: backup.md
      - Self-repair: self-repair.md
      - Full disk: full-disk.md
      - Dump the state: dump.md
  - Reference:
      - Guarantees: guarantees.md
      - Properties: configuration.md
      - Limits: limits.md
      - CLI: cli.md
      - Compatibility: compatibility.md
      - Extension points: extension-points.md
      - Performance: performance.md
  - Contribute:
      - Architecture: contributing/architecture.md
      - Files on disk: contributing/files.md
      - Fault injection: contributing/fault-injection.md
      - Releasing: contributing/releasing.md
      - Decisions: contributing/decisions/README.md
