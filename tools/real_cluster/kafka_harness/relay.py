"""Delays, drops and paces IPv4 packets in user space, for kernels without netem."""

import heapq
import itertools
import os
import random
import select
import socket
import time
from collections import Counter, defaultdict
from collections.abc import Mapping, Sequence
from typing import NamedTuple

Link = tuple[str, str]  # the addresses of the source and the destination
LONGEST_QUEUE_S = 1  # a link of limited bandwidth drops the packets that would wait longer


class Impairment(NamedTuple):
    delay: float = 0  # in seconds
    loss: float = 0  # the fraction of packets
    bandwidth: float = 0  # in bytes per second; 0: no limit


def relay(device: int, impairments: Mapping[Link, Sequence[Impairment]], carried: Counter[Link]) -> None:
    """Counts each packet and writes it back to `device`, after the impairments of its source and destination."""
    held: list[tuple[float, int, bytes]] = []
    free_at: dict[Link, float] = defaultdict(float)
    for arrival in itertools.count():
        if select.select([device], [], [], max(0, held[0][0] - time.monotonic()) if held else None)[0]:
            if not (packet := os.read(device, 65536)):
                return
            link = socket.inet_ntoa(packet[12:16]), socket.inet_ntoa(packet[16:20])
            present = impairments.get(link, ())
            departs = now = time.monotonic()
            if bandwidth := min((each.bandwidth for each in present if each.bandwidth), default=0):
                departs = max(now, free_at[link]) + len(packet) / bandwidth
            if departs - now <= LONGEST_QUEUE_S:
                free_at[link] = departs
                carried[link] += len(packet)
                if all(random.random() >= each.loss for each in present):
                    heapq.heappush(held, (departs + sum(each.delay for each in present), arrival, packet))
        while held and held[0][0] <= time.monotonic():
            os.write(device, heapq.heappop(held)[2])
