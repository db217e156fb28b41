# raftctl as an image: a node, and every other command. It is made from the archive in target/dist:
#
#   mvn -Pdist -DskipTests package
#   docker build -t raftctl -f dist/docker/Dockerfile target/dist
#
# BASE is an image of Debian or Ubuntu. If no image can be pulled, make-base.sh makes one, raftctl-base.
# It has all packages that are needed, so the build needs no network.
ARG BASE=debian:stable-slim
FROM ${BASE}

RUN if ! command -v nft || ! command -v setcap; then \
      apt-get update && \
      apt-get install -y --no-install-recommends nftables libcap2-bin && \
      rm -rf /var/lib/apt/lists/*; \
    fi >/dev/null

# The node does not run as root. A block (RAFTCTL_BLOCK=packets) can drop packets nevertheless, because the
# program nft has the capability NET_ADMIN. The container needs it too (cap_add: NET_ADMIN). Without it nft
# cannot start, and a block is refused.
RUN groupadd --gid 10001 raftctl && \
    useradd --uid 10001 --gid raftctl --create-home --shell /usr/sbin/nologin raftctl && \
    install -d -o raftctl -g raftctl -m 700 /data && \
    setcap cap_net_admin+ep "$(readlink -f "$(command -v nft)")"

# Unpacked by ADD. It brings Java and the start-up caches.
ADD raftctl-*-linux-*.tar.gz /opt/
RUN ln -s /opt/raftctl-*/bin/raftctl /usr/local/bin/raftctl && raftctl --version

USER raftctl
WORKDIR /data
# Other hosts can reach these ports, so a node needs RAFTCTL_SECRET_FILE, or --insecure.
ENV RAFTCTL_LISTEN=0.0.0.0:8080 \
    RAFTCTL_HTTP=0.0.0.0:9090 \
    RAFTCTL_DATA_DIR=/data \
    RAFTCTL_JAVA_OPTS=-XX:MaxRAMPercentage=60
EXPOSE 8080 9090
VOLUME /data

# /livez must answer 200; with TLS, it is enough that the port is open. Bash needs a few milliseconds for
# this, and a JVM a hundred times as long. A node answers only after it has loaded its data, which may take
# minutes. The start period ends with the first answer.
HEALTHCHECK --interval=5s --timeout=3s --start-period=1h CMD ["bash", "-c", \
  "exec 3<>/dev/tcp/127.0.0.1/${RAFTCTL_HTTP##*:} || exit 1; [ -z \"$RAFTCTL_TLS_CERT$RAFTCTL_SECRET_FILE\" ] || exit 0; printf 'GET /livez HTTP/1.0\\r\\n\\r\\n' >&3 && read -r _ code _ <&3 && [ \"$code\" = 200 ]"]

# The launcher hands over to java by exec: the node is process 1 and gets the engine's SIGTERM itself.
ENTRYPOINT ["raftctl"]
CMD ["node"]
