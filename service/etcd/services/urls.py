"""etcd writes addresses as URLs."""

import ipaddress
import re
from dataclasses import dataclass

_URL = re.compile(r"(https?)://(?:\[([\da-fA-F:.]+)\]|([\w.-]{1,253})):(\d{1,5})/?", re.ASCII)


@dataclass(frozen=True)
class Url:
    """A scheme, a host and a port."""

    is_secure: bool
    host: str
    port: int

    @classmethod
    def parse(cls, text: str) -> Url:
        """Raises ValueError."""
        found = _URL.fullmatch(text.strip())
        if found is None or not 0 < int(found[4]) < 65536:
            raise ValueError(f"expected a URL like http://127.0.0.1:2379; got {text!r}")
        return cls(found[1] == "https", found[2] or found[3], int(found[4]))

    @property
    def address(self) -> str:
        """HOST:PORT."""
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"

    @property
    def is_loopback(self) -> bool:
        """Whether only this machine reaches it."""
        try:
            return ipaddress.ip_address(self.host).is_loopback
        except ValueError:
            return self.host == "localhost"

    def __str__(self) -> str:
        return f"{'https' if self.is_secure else 'http'}://{self.address}"
