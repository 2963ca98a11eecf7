# A template for a custom image, based on Debian or Ubuntu, with Java, ZooKeeper and the zk-entrypoint single executable.
# Build it from the repository root:
#   npm run build:binary && cp -RL "$(scripts/fetch-zookeeper)" build/zookeeper
#   scripts/build-extension build/zookeeper
#   docker build -f image/own/Dockerfile -t registry.example/zookeeper build
ARG BASE=docker.io/library/debian:trixie-slim
FROM ${BASE}
# tini is the init process, and Node.js needs libatomic1 and libstdc++6. zk-entrypoint also needs flock from util-linux,
# which the base image includes.
RUN mkdir -p /usr/share/man/man1 \
 && apt-get -q update \
 && apt-get -q install -y --no-install-recommends openjdk-25-jre-headless tini libatomic1 libstdc++6 \
 && rm -rf /var/lib/apt/lists/* \
 && find / -xdev -perm /6000 -exec chmod ug-s {} + \
 && useradd --uid 1000 --user-group --no-create-home --home-dir /var/lib/zookeeper zookeeper \
 && install -d -o 1000 -g 1000 /var/lib/zookeeper /var/log/zookeeper
COPY zookeeper /opt/zookeeper
RUN install -d -o 1000 -g 1000 /opt/zookeeper/conf
COPY zk-entrypoint /usr/local/bin/zk-entrypoint
USER 1000:1000
VOLUME ["/var/lib/zookeeper"]
EXPOSE 2181 2888 3888 8090
ENTRYPOINT ["tini", "--"]
CMD ["zk-entrypoint", "start"]
