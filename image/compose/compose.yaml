# A ZooKeeper ensemble of three members on one Docker or Podman host. It tolerates the failure of one member.
#
#   scripts/build-image
#   docker compose -f image/compose/compose.yaml up --wait
#   docker compose -f image/compose/compose.yaml exec zk1 zk-entrypoint status
#
# Clients in this project connect to zk1:2181,zk2:2181,zk3:2181. Clients on the host connect to
# localhost:2181,localhost:2182,localhost:2183. `down` keeps the data, and `down --volumes` deletes it.
name: zookeeper

x-member: &member
  image: ${ZOOKEEPER_IMAGE:-zk-entrypoint:3.9}
  restart: unless-stopped
  # The heap is half of this limit.
  mem_limit: 512m
  stop_grace_period: 60s
  healthcheck:
    test: [CMD, zk-ready]
    interval: 5s
    timeout: 4s
    start_period: 60s

x-environment: &environment # These names exist only on the network `members`, and the quorum and election ports listen only there.
  ZK_ENSEMBLE: server.1=zk1.internal server.2=zk2.internal server.3=zk3.internal
  ZK_QUORUM_LISTEN_ON_ALL_IPS: "false"
  # A member is healthy only while it serves in a quorum, so applications can use `condition: service_healthy`.
  ZK_READINESS: serving

services:
  zk1:
    <<: *member
    hostname: zk1
    environment:
      <<: *environment
      ZK_MYID: 1
    networks: { default: {}, members: { aliases: [zk1.internal] } }
    ports: ["127.0.0.1:2181:2181"]
    volumes: ["zk1:/var/lib/zookeeper"]

  zk2:
    <<: *member
    hostname: zk2
    environment:
      <<: *environment
      ZK_MYID: 2
    networks: { default: {}, members: { aliases: [zk2.internal] } }
    ports: ["127.0.0.1:2182:2181"]
    volumes: ["zk2:/var/lib/zookeeper"]

  zk3:
    <<: *member
    hostname: zk3
    environment:
      <<: *environment
      ZK_MYID: 3
    networks: { default: {}, members: { aliases: [zk3.internal] } }
    ports: ["127.0.0.1:2183:2181"]
    volumes: ["zk3:/var/lib/zookeeper"]

# Attach no other container to this network, because it could become a voter.
networks:
  members: { internal: true }

volumes:
  zk1:
  zk2:
  zk3:
