#!/bin/bash
# Creates a self-signed localhost certificate in DIRECTORY, for the build-time ZooKeeper run in archive.sh.
# Usage: certificates.sh DIRECTORY
set -euo pipefail
mkdir -p "$1"
# A later build may reuse the cached layer, and zk-entrypoint does not start with an expired certificate.
openssl req -x509 -newkey rsa:2048 -nodes -keyout "$1/tls.key" -out "$1/tls.crt" -subj /CN=localhost -days 3650 \
  -addext 'subjectAltName=DNS:localhost,IP:127.0.0.1' 2>/dev/null
cp "$1/tls.crt" "$1/ca.crt"
