"""Ports for processes that a test starts later. They are reserved as in Ports.swift, so no cluster takes them."""

import contextlib
import random
import socket

RESERVATIONS: list[socket.socket] = []


def reserve(port: int) -> None:
    """Lasts until this process ends. Raises OSError if the port is reserved already."""
    with socket.socket(socket.AF_UNIX) as name:
        name.bind(f"\0gantry-port-{port}")
        RESERVATIONS.append(name.dup())


def free_port() -> int:
    for port in random.sample(range(20_000, 32_000), 100):
        with contextlib.suppress(OSError):
            reserve(port)
            socket.create_server(("127.0.0.1", port)).close()
            return port
    raise OSError("no free port")
