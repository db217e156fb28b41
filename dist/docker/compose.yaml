# A cluster of three nodes, to run, break and see:
#
#   mvn -Pdist -DskipTests package           makes the archive that the image is made from
#   docker compose -f dist/docker/compose.yaml up --build -d       (or docker-compose)
#   curl http://localhost:9091/block         isolates node 1 from its peers by dropping packets
#   curl http://localhost:9091/unblock       and connects it again
#   docker compose -f dist/docker/compose.yaml exec node1 raftctl status
#
# On the host, clients' ports are 8081-8083 and operators' ports 9091-9093. docs/operate/docker.md tells more.
#
#   BASE, IMAGE     the base image, see Dockerfile, and the name of the new image
#   PUBLISH_ON      the address of the host on which the ports are open (127.0.0.1). Everybody who reaches
#                   them can write and block
#   CLIENT_PORTS, HTTP_PORTS   the ports without their last digit, for a second cluster on one host
x-node: &node
  image: ${IMAGE:-raftctl}
  build:
    context: ../../target/dist
    dockerfile: ../../dist/docker/Dockerfile
    args:
      BASE: ${BASE:-debian:stable-slim}
  # This demo has no TLS, so its ports are published on loopback only.
  command: [node, --insecure]
  # With NET_ADMIN a node can drop its own packets. It needs no other capability.
  cap_drop: [ALL]
  cap_add: [NET_ADMIN]

x-settings: &settings
  RAFTCTL_PEERS: 1=node1:8080,2=node2:8080,3=node3:8080
  RAFTCTL_FAULTS: "true"
  RAFTCTL_BLOCK: packets
  # For commands inside a container.
  RAFTCTL_ENDPOINTS: node1:8080,node2:8080,node3:8080

services:
  node1:
    <<: *node
    environment: {<<: *settings, RAFTCTL_ID: "1"}
    ports: ["${PUBLISH_ON:-127.0.0.1}:${CLIENT_PORTS:-808}1:8080", "${PUBLISH_ON:-127.0.0.1}:${HTTP_PORTS:-909}1:9090"]
    volumes: ["data1:/data"]
  node2:
    <<: *node
    environment: {<<: *settings, RAFTCTL_ID: "2"}
    ports: ["${PUBLISH_ON:-127.0.0.1}:${CLIENT_PORTS:-808}2:8080", "${PUBLISH_ON:-127.0.0.1}:${HTTP_PORTS:-909}2:9090"]
    volumes: ["data2:/data"]
  node3:
    <<: *node
    environment: {<<: *settings, RAFTCTL_ID: "3"}
    ports: ["${PUBLISH_ON:-127.0.0.1}:${CLIENT_PORTS:-808}3:8080", "${PUBLISH_ON:-127.0.0.1}:${HTTP_PORTS:-909}3:9090"]
    volumes: ["data3:/data"]

volumes:
  data1:
  data2:
  data3:
