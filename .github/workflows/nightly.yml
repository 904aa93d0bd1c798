name: Long phases

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      phases: ${{ steps.list.outputs.phases }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        shell: bash
        run: grep -oP '^long="\K[^"]+(?="$)' Cluster/test | jq -Rr '"phases=\(split(" "))"' >>"$GITHUB_OUTPUT"

  # Each phase has a quiet machine and six hours of its own.
  phase:
    name: ${{ matrix.phase }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        phase: ${{ fromJSON(needs.list.outputs.phases) }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: swift:6.3.1-bookworm
      options: --init --privileged
    steps:
      - uses: actions/checkout@v5
        with:
          # Some phases build earlier releases.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/build
      - uses: mamba-org/setup-micromamba@v2
        if: matrix.phase == 'terraform' || matrix.phase == 'stores'
        with:
          init-shell: none
      - run: Cluster/test --only "$PHASE"
        env:
          PHASE: ${{ matrix.phase }}
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: logs-${{ matrix.phase }}
          path: |
            .build/test-logs
            .build/*.log
          include-hidden-files: true
