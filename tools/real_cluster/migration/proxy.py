"""Stands between the controllers and ZooKeeper, and can lose one answer: of a request that ZooKeeper has carried out."""
from __future__ import annotations

import socket
import threading

# What the request holds whose answer is lost.
REQUESTS = {
    "claim": b"kraftControllerEpoch",    # of /controller, which it takes
    "change": b"kraft_metadata_offset",  # of /migration: how far ZooKeeper has KRaft's metadata
    "isr": b'"isr":[',                  # of a partition's state
}


class Proxy:
    def __init__(self, port: int, server: tuple[str, int]):
        self.port = port
        self.server = server
        self.wanted = b""
        self.lost = threading.Event()
        self.listener = socket.create_server(("127.0.0.1", port))
        threading.Thread(target=self._accept, daemon=True).start()

    def lose(self, request: str) -> None:
        """The answer to the next such request, and with it the connection."""
        self.lost.clear()
        self.wanted = REQUESTS[request]

    def _accept(self) -> None:
        while True:
            client, _ = self.listener.accept()
            try:
                server = socket.create_connection(self.server)
            except OSError:
                client.close()
                continue
            mute = threading.Event()
            threading.Thread(target=self._requests, args=(client, server, mute), daemon=True).start()
            threading.Thread(target=self._answers, args=(client, server, mute), daemon=True).start()

    def _requests(self, client: socket.socket, server: socket.socket, mute: threading.Event) -> None:
        stream = client.makefile("rb")
        try:
            while head := stream.read(4):
                request = stream.read(int.from_bytes(head, "big"))
                if self.wanted and self.wanted in request:
                    self.wanted = b""
                    mute.set()
                server.sendall(head + request)
                if mute.is_set():
                    threading.Event().wait(0.3)  # until it is carried out
                    self.lost.set()
                    break
        except OSError:
            pass
        for end in (client, server):
            end.close()

    def _answers(self, client: socket.socket, server: socket.socket, mute: threading.Event) -> None:
        try:
            while answer := server.recv(65536):
                if not mute.is_set():
                    client.sendall(answer)
        except OSError:
            pass
        try:
            client.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass
