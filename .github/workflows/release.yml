name: Release

on:
  push:
    tags: ["*"]

permissions:
  contents: read

jobs:
  # Without the cache, so that a release depends on no earlier run.
  pack:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 240
    container:
      # A wheel for glibc 2.34 needs Debian 12.
      image: swift:6.3.1-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Let root read the commit's time, which the packages carry
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: The tag must be the version, with or without a v
        run: grep -F "static let version = \"${GITHUB_REF_NAME#v}\"" Sources/Platform/Telemetry/Release.swift
      - name: Test
        run: Cluster/test
      - name: Pack the tested programs, and run each package on a fresh system
        run: Cluster/test --no-build --only wheel,deb,image
      - uses: actions/upload-artifact@v6
        with:
          name: packages-${{ runner.arch }}
          path: .build/packages
          include-hidden-files: true
          if-no-files-found: error
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: logs-${{ runner.arch }}
          path: |
            .build/test-logs
            .build/*.log
          include-hidden-files: true

  publish:
    needs: pack
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v6
        with:
          pattern: packages-*
          merge-multiple: true
      - name: Publish the packages and their checksums
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum gantry* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" gantry* SHA256SUMS --verify-tag --title "Gantry ${GITHUB_REF_NAME#v}" \
            --notes "See the [changelog]($GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/CHANGELOG.md)."
