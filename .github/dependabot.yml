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

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    groups:
      actions:
        patterns: ['*']
