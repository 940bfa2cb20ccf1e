# Publishes the playground on GitHub Pages, from the main branch. In the repository's settings, "Pages" must have
# "GitHub Actions" as its source.
#
# This workflow has not run yet. What it publishes is what tools/web builds, which has been tried.
name: pages
on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: pages
  cancel-in-progress: false

jobs:
  build:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 30
    steps:
      - name: Tools that the checkout needs
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git
      - uses: actions/checkout@v7.0.1
      - uses: actions/cache@v5
        with:
          path: |
            .ccache
            build/wasm-libraries
          key: web-${{ github.sha }}
          restore-keys: web-
      - run: tools/web
        env:
          CCACHE_DIR: ${{ github.workspace }}/.ccache
      - uses: actions/upload-pages-artifact@v5
        with:
          path: build/web

  publish:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
