# shellcheck shell=bash
# Clusters for measurements: .ci/figures and .ci/compare source this file in an empty folder.
# A cluster has a port prefix, such as 210: its clients use the ports 21001 to 21003 of 127.0.0.1.

pids=()

stop() {
  [ ${#pids[@]} = 0 ] || { kill -9 "${pids[@]}" && wait "${pids[@]}"; } 2>/dev/null || true
  pids=()
  rm -rf data
}

# await COMMAND...: repeats it for up to five minutes, until it succeeds.
await() {
  local deadline=$((SECONDS + 300))
  until "$@" >await.log 2>&1; do
    [ $SECONDS -lt $deadline ] || { cat await.log >&2 && exit 1; }
    sleep "${await_seconds:-0.2}"
  done
}

is_trained() { RAFTCTL_JAVA_OPTS=-XX:+PrintVMOptions "$@" --help 2>&1 | grep AOTCache=; }

# await_caches LAUNCHER: it trains its caches in the background, which would disturb the first figures.
await_caches() {
  await_seconds=2 await is_trained "$1" get
  await_seconds=2 await is_trained "$1" node
}

# endpoints PREFIX
endpoints() { echo "127.0.0.1:${1}01,127.0.0.1:${1}02,127.0.0.1:${1}03"; }

# start_node ID PREFIX LAUNCHER
start_node() {
  "$3" node --id "$1" --peers "1=127.0.0.1:${2}01,2=127.0.0.1:${2}02,3=127.0.0.1:${2}03" \
    --http "127.0.0.1:${2}1$1" --data-dir "data/$2-$1" >>nodes.log 2>&1 &
  pids+=($!)
}

# start_nodes PREFIX LAUNCHER
start_nodes() {
  for id in 1 2 3; do start_node $id "$@"; done
  await raftctl -e "$(endpoints "$1")" put ready 1
}

# start_member ID PREFIX COUNT SCHEME PROGRAM...: with https, it takes the certificates in the folder certs.
start_member() {
  local id=$1 url=$4://127.0.0.1:$2 cluster='' tls=() other
  [ "$4" = http ] ||
    tls=(--{,peer-}{trusted-ca-file=certs/ca.crt,cert-file="certs/m$id.crt",key-file="certs/m$id.key",client-cert-auth})
  for other in $(seq "$3"); do cluster+=,m$other=${url}1$other; done
  "${@:5}" --name "m$id" --data-dir "data/$2-$id" --initial-cluster "${cluster#,}" "${tls[@]}" \
    --{listen,advertise}-client-urls="${url}0$id" --{listen,initial-advertise}-peer-urls="${url}1$id" \
    --quota-backend-bytes $((8 << 30)) >>nodes.log 2>&1 &
  pids+=($!)
}

# start_members PREFIX COUNT SCHEME PROGRAM...
start_members() {
  local client=()
  [ "$3" = http ] || client=(--cacert certs/ca.crt --cert certs/client.crt --key certs/client.key)
  for id in $(seq "$2"); do start_member "$id" "$@"; done
  await etcdctl --endpoints "$3://127.0.0.1:${1}01" "${client[@]}" put ready 1
}

bench() { raftctl bench -o json "$@"; }

millis() { echo $((${EPOCHREALTIME/[.,]/} / 1000)); }

# lock_handoffs PREFIX: four clients take one lock in turn. It prints the milliseconds of a handoff.
lock_handoffs() {
  local url=127.0.0.1:${1}01/v3 turns=250 clients=() lease key begin client
  for client in 1 2 3 4; do
    lease=$(curl -fs -d '{"TTL":600}' "$url/lease/grant" | jq -r .ID)
    key=$(printf 'lock/%x' "$lease" | base64)
    for _ in $(seq $turns); do
      printf 'next\nfail\nurl=%s\ndata=%s\n' \
        "$url/lock/lock" '{"name":"bG9jaw==","lease":"'"$lease"'"}' "$url/lock/unlock" '{"key":"'"$key"'"}'
    done | tail -n +2 >"lock-$client.txt"
  done
  begin=$(millis)
  for client in 1 2 3 4; do
    curl -s --fail-early -K "lock-$client.txt" >/dev/null &
    clients+=($!)
  done
  for client in "${clients[@]}"; do wait "$client"; done
  jq -n "$(($(millis) - begin)) / (4 * $turns)"
}

# backup PREFIX: prints the milliseconds of a backup. It compacts first, so that only the keys count.
backup() {
  local member=(etcdctl --endpoints "127.0.0.1:${1}01" --command-timeout 5m) begin
  "${member[@]}" compact --physical "$("${member[@]}" put ready 1 -w json | jq .header.revision)" >/dev/null
  "${member[@]}" defrag >/dev/null
  begin=$(millis)
  "${member[@]}" snapshot save backup.db >backup.log 2>&1 || { cat backup.log >&2 && exit 1; }
  echo $(($(millis) - begin))
  rm backup.db
}
