name: Test and pack

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: swift:6.3.1-bookworm
      # The tests and the image's builder make namespaces. The init process reaps detached clusters.
      options: --init --privileged
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/build
      - name: Test
        run: Cluster/test
      - name: Pack the tested programs
        run: |
          for kind in wheel deb radiology-deb image; do
            deploy/build "$kind" --out dist --binary .build/release/gantry
          done
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: dist
          if-no-files-found: error
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: logs
          path: |
            .build/test-logs
            .build/last-command.log
          include-hidden-files: true
