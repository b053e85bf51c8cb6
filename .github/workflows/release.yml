name: release
on:
  push: { tags: ["v[0-9]*"] }
  # A rehearsal: the files stay with the run.
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run: { shell: bash }

env:
  TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
  # The source that `sim new` makes new crates depend on, and where Homebrew downloads the archives from.
  SIM_GIT_URL: ${{ github.server_url }}/${{ github.repository }}
  SIM_REV: ${{ github.sha }}

jobs:
  build:
    strategy:
      fail-fast: false
      matrix:
        # The training runs the binary, so each target has a machine of its own kind. A binary needs the glibc that it
        # was linked with, or a later one, so Linux builds in a system with an old one.
        include:
          - { name: linux-x86_64, os: ubuntu-latest, container: quay.io/pypa/manylinux_2_28_x86_64 }
          - { name: linux-aarch64, os: ubuntu-24.04-arm, container: quay.io/pypa/manylinux_2_28_aarch64 }
          - { name: macos-aarch64, os: macos-latest }
          - { name: macos-x86_64, os: macos-15-intel }
          - { name: windows-x86_64, os: windows-latest }
    name: ${{ matrix.name }}
    runs-on: ${{ matrix.os }}
    container: ${{ matrix.container }}
    steps:
      - uses: actions/checkout@v7
      - if: matrix.container
        run: |
          curl --proto '=https' --fail --silent --show-error https://sh.rustup.rs | sh -s -- -y --default-toolchain none
          echo "$HOME/.cargo/bin" >>"$GITHUB_PATH"
          echo /opt/python/cp312-cp312/bin >>"$GITHUB_PATH"
      - run: rustup toolchain install stable --profile minimal --no-self-update && rustup default stable
      - run: .ci/release
        env: { GLIBC: "2.28" }
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.name }}
          path: target/publish/sim[-_]runner-*
          if-no-files-found: error

  publish:
    if: github.event_name == 'push'
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with: { path: target/publish, merge-multiple: true }
      - run: .ci/release index
      - run: gh release create "$TAG" target/publish/* --verify-tag --title "$TAG" --notes "$NOTES"
        env:
          GH_TOKEN: ${{ github.token }}
          NOTES: "[Changes](${{ github.server_url }}/${{ github.repository }}/blob/${{ github.ref_name }}/CHANGELOG.md)"
