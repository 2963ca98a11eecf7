#!/bin/bash
# Creates a CA and a certificate for loopback in DIRECTORY, for the ensemble of scripts/train-cache.
# Usage: certificates.sh DIRECTORY
set -euo pipefail
mkdir -p "$1"
cd "$1"
# A later build may reuse the cached layer, and zk-entrypoint does not start with an expired certificate.
create() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 "$@" 2>/dev/null; }
create -keyout ca.key -out ca.crt -subj /CN=ca
create -keyout tls.key -out tls.crt -subj /CN=localhost -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE \
  -addext 'subjectAltName=DNS:localhost,IP:127.0.0.1,IP:127.0.0.2,IP:127.0.0.3'
