name: Build
description: Builds the programs and their tests, on top of the latest cached build.

runs:
  using: composite
  steps:
    - name: Install what the build and the tests need
      id: setup
      shell: bash
      run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        Tests/phase setup
        Cluster/scripts/install zstd
        # Clang refuses its cached modules after a header of the system has changed.
        echo "system=$({ swift --version; dpkg-query --show '*-dev'; } 2>&1 | sha256sum | cut -c 1-16)" >>"$GITHUB_OUTPUT"
        {
          echo 'paths<<END'
          printf '%s\n' Package.resolved .build/{'*-linux-gnu',checkouts,repositories,plugins,'*.db','*.yaml','*.json',source-times}
          echo END
        } >>"$GITHUB_OUTPUT"
    - uses: actions/cache/restore@v4
      id: cache
      with:
        path: ${{ steps.setup.outputs.paths }}
        key: build-${{ steps.setup.outputs.system }}-${{ github.sha }}
        restore-keys: build-${{ steps.setup.outputs.system }}-
    - name: Build
      shell: bash
      run: |
        .github/actions/build/keep-times
        Tests/phase build
    # Before the tests, so that a failing test loses no build. Pull requests would push the build of main out of the cache.
    - uses: actions/cache/save@v4
      if: github.ref == 'refs/heads/main' && steps.cache.outputs.cache-hit != 'true'
      with:
        path: ${{ steps.setup.outputs.paths }}
        key: ${{ steps.cache.outputs.cache-primary-key }}
