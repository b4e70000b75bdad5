# Publishes the images of a release for amd64 and arm64, as ghcr.io/OWNER/penstock/NAME:VERSION.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  # The packager takes the C library and the JDK from its machine, so each architecture needs a runner of its own.
  build:
    strategy:
      matrix: &architectures
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    container:
      image: buildpack-deps:bookworm
      # The build starts a stack. Its PostgreSQL needs a user namespace, and its processes need a parent that reaps them.
      options: --init --cap-add SYS_ADMIN
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - name: Check that the tag names this version
        run: test "v$(./penstock version)" = "$GITHUB_REF_NAME"
      # The images take their C library from this container.
      - run: apt-get update && DEBIAN_FRONTEND=noninteractive apt-get upgrade -y
      # conda-forge's JDK cannot link the packages' runtime.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: ./penstock package images
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.architecture }}
          path: target/release/images
          compression-level: 0
          retention-days: 7

  start:
    needs: build
    strategy:
      matrix: *architectures
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 15
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: ${{ matrix.architecture }}
      - name: Start the broker under Docker
        run: |
          version=${GITHUB_REF_NAME#v}
          docker load --input "broker-$version.tar"
          docker run --detach --name broker --pull never --publish 127.0.0.1:8222:8222 --volume store:/data \
            "penstock/broker:$version" -js -sd /data -m 8222
          curl -fsS --retry 60 --retry-delay 1 --retry-all-errors http://127.0.0.1:8222/healthz
          docker exec broker wget -q --spider http://localhost:8222/healthz
      - name: Start the trial under Docker
        run: |
          version=${GITHUB_REF_NAME#v}
          docker load --input "trial-$version.tar"
          docker run --detach --name trial --pull never --publish 127.0.0.1:8080:8080 "penstock/trial:$version"
          curl -fsS --retry 180 --retry-delay 1 --retry-all-errors http://127.0.0.1:8080/healthz
      - if: failure()
        run: docker ps --all --quiet | xargs -r -n 1 docker logs

  publish:
    needs: start
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/download-artifact@v5
        with:
          path: target/images
      - run: podman login --username "$GITHUB_ACTOR" --password-stdin ghcr.io <<<"$TOKEN"
        env:
          TOKEN: ${{ github.token }}
      - name: Push each image with both architectures
        run: |
          version=${GITHUB_REF_NAME#v}
          tags=("$version")
          # A patch of an older release must not become the latest.
          newest=$(git tag --list | grep -xE 'v[0-9]+\.[0-9]+\.[0-9]+' | sort -V | tail -n 1)
          [ "$newest" != "$GITHUB_REF_NAME" ] || tags+=(latest)
          for archive in target/images/amd64/*.tar; do
            name=$(basename "$archive" "-$version.tar")
            podman manifest create "$name"
            for architecture in amd64 arm64; do
              podman manifest add "$name" "oci-archive:$PWD/target/images/$architecture/$name-$version.tar"
            done
            for tag in "${tags[@]}"; do
              podman manifest push --all "$name" "docker://ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/penstock/$name:$tag"
            done
          done
