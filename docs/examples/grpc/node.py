"""Raft's leader election over gRPC, with one common bug. Usage: node.py ID LISTEN PEER..."""

import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import grpc
from raft_pb2 import AppendReply, AppendRequest, VoteReply, VoteRequest


class Node:
    def __init__(self, number: int, peers: list[str]) -> None:
        self.number = number
        self.peers = [grpc.insecure_channel(peer) for peer in peers]
        self.lock = threading.RLock()
        # Fixed, different timeouts keep this example short. A real Raft draws them at random.
        self.timeout = 0.7 + 0.13 * number
        self.term = 0
        self.follow()

    def follow(self) -> None:
        # The bug: only a new term may clear the vote, but a heartbeat gets here too.
        self.voted_for: int | None = None
        self.votes = 0
        self.is_leader = False
        self.due = time.monotonic() + self.timeout

    def is_current(self, term: int) -> bool:
        if term > self.term:
            self.term = term
            self.follow()
        return term == self.term

    def request_vote(self, request: Any, _context: Any) -> Any:
        with self.lock:
            candidate = request.candidate_id
            is_granted = self.is_current(request.term) and self.voted_for in (None, candidate)
            if is_granted:
                self.voted_for = candidate
                self.due = time.monotonic() + self.timeout
            return VoteReply(term=self.term, vote_granted=is_granted)

    def append_entries(self, request: Any, _context: Any) -> Any:
        with self.lock:
            is_accepted = self.is_current(request.term)
            if is_accepted:
                self.follow()
            return AppendReply(term=self.term, success=is_accepted)

    def on_tick(self) -> None:
        if time.monotonic() < self.due:
            return
        if self.is_leader:
            self.due = time.monotonic() + 0.1
            self.broadcast("AppendEntries", AppendRequest(term=self.term), AppendReply)
        else:
            self.term += 1
            self.voted_for = self.number
            self.votes = 1
            self.due = time.monotonic() + self.timeout
            request = VoteRequest(term=self.term, candidate_id=self.number)
            self.broadcast("RequestVote", request, VoteReply)

    def broadcast(self, method: str, request: Any, reply_type: Any) -> None:
        for peer in self.peers:
            call = peer.unary_unary(f"/raft.Raft/{method}", serialize, reply_type.FromString)
            call.future(request).add_done_callback(self.on_reply)

    def on_reply(self, call: Any) -> None:
        if call.exception():
            return
        reply = call.result()
        with self.lock:
            if self.is_current(reply.term) and self.votes and getattr(reply, "vote_granted", False):
                self.votes += 1
                if 2 * self.votes > len(self.peers) + 1:
                    self.is_leader = True
                    self.due = 0


def serialize(message: Any) -> Any:
    return message.SerializeToString()


def handler(method: Callable[[Any, Any], Any], request_type: Any) -> Any:
    return grpc.unary_unary_rpc_method_handler(method, request_type.FromString, serialize)


def main() -> None:
    node = Node(int(sys.argv[1]), sys.argv[3:])
    methods = {
        "RequestVote": handler(node.request_vote, VoteRequest),
        "AppendEntries": handler(node.append_entries, AppendRequest),
    }
    service = grpc.method_handlers_generic_handler("raft.Raft", methods)
    server = grpc.server(ThreadPoolExecutor(), handlers=[service])
    server.add_insecure_port(sys.argv[2])
    server.start()
    while True:
        time.sleep(0.01)
        with node.lock:
            node.on_tick()


main()
