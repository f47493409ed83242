# The versions of Node.js (scripts/bootstrap.mjs, .nvmrc, the Dockerfile) and of PostgreSQL change by hand, because several
# files and the stored data depend on them.
version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /scripts/dev/prefresh, /scripts/packaging/tools]
    schedule: { interval: weekly }
    groups:
      compatible: { update-types: [minor, patch] }
    ignore:
      - { dependency-name: '@types/node', update-types: ['version-update:semver-major'] }
      - { dependency-name: embedded-postgres, update-types: ['version-update:semver-major'] }
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
  - package-ecosystem: docker-compose
    directories: [/, /infra/*]
    schedule: { interval: monthly }
    ignore:
      - { dependency-name: 'seatlog-*' }
      - { dependency-name: postgres, update-types: ['version-update:semver-major'] }
