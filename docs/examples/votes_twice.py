"""Raft's leader election with one common bug, for 'raftctl test-raft --stage election'."""

import json
import sys
import threading
import time
from typing import Any

Body = dict[str, Any]


class Node:
    def __init__(self, name: str, names: list[str]) -> None:
        self.name = name
        self.peers = [peer for peer in names if peer != name]
        # Fixed, different timeouts keep this example short. A real Raft draws them at random.
        self.timeout = 0.8 + 0.13 * names.index(name)
        self.term = 0
        self.voted_for: str | None = None
        self.votes: set[str] = set()
        self.is_leader = False
        self.reset_timer()

    def reset_timer(self) -> None:
        self.due = time.monotonic() + self.timeout

    def on_tick(self) -> None:
        if time.monotonic() < self.due:
            return
        if self.is_leader:
            self.due = time.monotonic() + 0.05
            self.broadcast(type="append_entries", entries=[])
        else:
            self.term += 1
            self.voted_for = self.name
            self.votes = {self.name}
            self.reset_timer()
            self.broadcast(type="request_vote", last_log_index=0, last_log_term=0)

    def on_message(self, src: str, body: Body) -> None:
        if body["term"] > self.term:
            self.term = body["term"]
            self.follow()
        is_current = body["term"] == self.term
        if body["type"] == "request_vote":
            is_granted = is_current and self.voted_for in (None, src)
            if is_granted:
                self.voted_for = src
                self.reset_timer()
            self.send(src, type="request_vote_res", vote_granted=is_granted)
        elif body["type"] == "append_entries" and is_current:
            self.follow()
        elif is_current and self.votes and body.get("vote_granted"):
            self.votes.add(src)
            if 2 * len(self.votes) > len(self.peers) + 1:
                self.is_leader = True
                self.due = 0

    def follow(self) -> None:
        # The bug: only a new term may clear the vote, but a heartbeat gets here too.
        self.voted_for = None
        self.is_leader = False
        self.votes = set()
        self.reset_timer()

    def broadcast(self, **body: object) -> None:
        for peer in self.peers:
            self.send(peer, **body)

    def send(self, dest: str, **body: object) -> None:
        message = {"src": self.name, "dest": dest, "body": {"term": self.term, **body}}
        print(json.dumps(message), flush=True)


def main() -> None:
    init = json.loads(sys.stdin.readline())
    node = Node(init["dest"], init["body"]["node_ids"])
    node.send(init["src"], type="init_ok", in_reply_to=init["body"]["msg_id"])
    lock = threading.Lock()

    def tick_forever() -> None:
        while True:
            time.sleep(0.01)
            with lock:
                node.on_tick()

    threading.Thread(target=tick_forever, daemon=True).start()
    for line in sys.stdin:
        message = json.loads(line)
        if "term" in message["body"]:
            with lock:
                node.on_message(message["src"], message["body"])


main()
