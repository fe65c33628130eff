version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    # A dependency joins the first group that matches it. The first four are packages that must move together.
    groups:
      prisma:
        patterns: [prisma, '@prisma/*']
      nestjs:
        patterns: ['@nestjs/*', fastify]
      react:
        patterns: [react, react-dom, '@types/react', '@types/react-dom', '@mantine/*']
      embedded-postgres:
        patterns: ['@embedded-postgres/*']
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # The types follow the oldest supported Node version.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
      # A new PostgreSQL major version cannot open existing data directories.
      - dependency-name: '@embedded-postgres/*'
        update-types: ['version-update:semver-major']

  - package-ecosystem: gomod
    directory: /deploy/terraform-provider
    schedule: { interval: monthly }
    groups:
      terraform-provider:
        patterns: ['*']

  - package-ecosystem: docker-compose
    directory: /
    schedule: { interval: weekly }
    groups:
      compose:
        patterns: ['*']
    ignore:
      # Built from this repository.
      - dependency-name: quorate
      - dependency-name: quorate-omni
      # Existing installations keep their data in the format of these major versions.
      - dependency-name: postgres
        update-types: ['version-update:semver-major']
      - dependency-name: redis
        update-types: ['version-update:semver-major']

  # See images/README.md.
  - package-ecosystem: docker
    directories: ['/.github/images/*']
    schedule: { interval: weekly }
    # These keep each folder on its release line.
    ignore:
      - dependency-name: library/node
        update-types: ['version-update:semver-major']
      - dependency-name: etcd
        update-types: ['version-update:semver-major', 'version-update:semver-minor']
      - dependency-name: autoscaling/cluster-autoscaler
        update-types: ['version-update:semver-major', 'version-update:semver-minor']
    groups:
      konnectivity:
        patterns: ['kas-network-proxy/*']

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    groups:
      actions:
        patterns: ['*']
