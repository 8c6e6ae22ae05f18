"""What all areas share. An area prepares a scene, has steps (its methods named do_*), shows its state, and cleans up."""

import copy
import json
import re
import struct
from urllib.parse import quote_plus

from node import VERSION, until


def encode(raw):
    return b"".join(
        raw[i : i + 8].ljust(8, b"\0") + bytes([247 + len(raw[i : i + 8])]) for i in range(0, len(raw) + 1, 8)
    )


def number(n):
    return struct.pack(">Q", n + (1 << 63))


KEYS = sorted(
    encode(b"t" + number(t) + tail).hex()
    for t in (37, 43, 47, 200)
    for tail in (b"", b"_i" + number(1), b"_r" + number(32), b"_r" + number(9999))
)
FIRST, LAST = (
    encode(b"s").hex(),
    encode(b"u").hex(),
)  # with ANCHOR, the regions outside keep a peer on every store, so that none turns Tombstone
STORES = {1: "z1", 2: "z2", 3: "z3", 4: "z1", 5: "z2", 6: "z3", 7: "z1"}  # with an odd seed, store 7 is TiFlash
DEAD = 8  # a store that never sends a heartbeat
CHECKERS = "learner", "replica", "rule", "split", "merge", "joint-state"
DEFAULT_RULE = {"group_id": "pd", "id": "default", "start_key": "", "end_key": "", "role": "voter", "count": 3}
CALM = {
    "leader-schedule-limit": 0,
    "region-schedule-limit": 0,
    "hot-region-schedule-limit": 0,
    "witness-schedule-limit": 0,
    "max-store-down-time": "20s",
    "split-merge-interval": "0s",
    "max-merge-region-size": 54,
    "max-merge-region-keys": 540000,
}
TIMED = {
    ("node_state", "1"),
    ("node_state", "Serving"),
    ("state_name", "Up"),
    ("state_name", "Down"),
    ("state_name", "Disconnected"),
}  # states that timers bring about


def wire(key):
    return "hex:" + key


def text(key):
    return quote_plus(bytes.fromhex(key))


def labels(**pairs):
    return [{"key": k, "value": v} for k, v in pairs.items()]


def stats(s, **more):
    return dict(
        {"store_id": s, "capacity": 1 << 40, "available": 1 << 39, "used_size": 1 << 38, "start_time": 1700000000},
        **more,
    )


def describe(beat):
    meta = beat["region"]
    peers = " ".join(
        "%d%s%s" % (p["store_id"], p.get("role", "V")[0], "*" * (p["id"] == beat["leader"]["id"]))
        for p in meta["peers"]
    )
    rest = {k: v for k, v in beat.items() if v and k not in ("region", "leader")}
    return "%d on %s %s %s [%s, %s)" % (
        meta["id"],
        peers,
        json.dumps(meta["region_epoch"]),
        json.dumps(rest),
        meta["start_key"],
        meta["end_key"],
    )


class Area:
    STEPS, WEIGHT, LAYOUT, ANCHOR = 30, 1, 0, False

    def __init__(self, pair, dice):
        self.p, self.r, self.http, self.get, self.grpc, self.undo = pair, dice, pair.http, pair.get, pair.grpc, {}

    def step(self, dice):
        self.r = dice
        getattr(self, self.pick(*[name for name in dir(self) if name.startswith("do_")]))()

    def pick(self, *values):
        return values[int(self.r.random() * len(values))]

    def rarely(self, chance=0.1):
        return self.r.random() < chance

    def mostly(self, good, *bad):
        other = self.pick(*bad)
        return other if self.rarely() else good

    def some(self, make, most=3):
        return [make() for _ in range(self.r.randint(1, most))]

    def key(self):
        return self.pick("", *KEYS)

    def span(self):
        a, b = sorted(self.r.sample(KEYS, 2))
        return self.mostly((self.pick(a, a, a, ""), self.pick(b, b, b, "")), (b, a), (a, a))

    def store_id(self):
        return self.mostly(self.pick(*STORES), 99)

    def store(self, s):
        places = labels(zone=STORES.get(s, "z2"), host="h%d" % s) + labels(engine="tiflash") * (s == self.p.tiflash)
        return {
            "id": s,
            "address": "mock://store-%d" % s,
            "version": VERSION,
            "start_timestamp": 1700000000,
            "labels": places,
        }

    def region(self):
        return self.pick(*self.regions)

    def region_id(self):
        return self.mostly(self.region()["region"]["id"], 99)

    def later(self, method, path, body=None):
        self.undo[method, path, json.dumps(body)] = body

    def state(self):
        pass

    def clean(self):
        for (method, path, _), body in reversed(self.undo.items()):
            self.http(method, "{}", path, body=body)

    def set(self, key, value, section="schedule"):
        old = self.p.config[section].get(key, "false")
        self.later("POST", "config", {key: old})
        return self.http("POST", "config", body={key: value}, tag=key)

    def prepare(self):
        if not self.p.stores:
            self.http("POST", "config", body=CALM)
            self.p.config["schedule"].update(CALM)
            for name in CHECKERS:
                self.http("POST", "checker/" + name, body={"delay": 10**6})
            for s in *STORES, DEAD:
                self.grpc("PutStore", store=self.store(s))
            self.http("POST", "stores/limit", body={"rate": 6000})
            self.http("POST", "config", body={"cluster-version": VERSION})
            self.p.stores = {s: stats(s) for s in STORES}
            self.p.keep_alive(True)
        self.base = self.p.ids = (
            self.p.ids // 1000 + 1
        ) * 1000  # ids, versions and safe points of an episode start above all earlier ones
        self.cancel_operators()
        self.sent = []
        cuts = [FIRST * self.ANCHOR, *sorted(self.r.sample(KEYS, self.LAYOUT)), LAST * self.ANCHOR]
        self.regions = [self.new_region(a, b, self.r.sample(range(1, 7), 3)) for a, b in zip(cuts, cuts[1:])]
        for beat in (
            self.regions + [self.new_region("", FIRST, STORES), self.new_region(LAST, "", STORES)] * self.ANCHOR
        ):
            self.report(beat)

    def cancel_operators(self):
        """7.5 can only cancel them one by one."""
        for node in self.p.nodes:
            for operator in node.get("operators") or []:
                node.http("DELETE", "operators/" + re.search(r"region:(\d+)", operator)[1])

    def new_region(self, start, end, stores):
        peers = [
            {"id": self.p.fresh(), "store_id": s, **({"role": "Learner"} if s == self.p.tiflash else {})}
            for s in stores
        ]
        meta = {
            "id": self.p.fresh(),
            "start_key": wire(start),
            "end_key": wire(end),
            "region_epoch": {"conf_ver": 5, "version": self.base},
            "peers": peers,
        }
        return {
            "region": meta,
            "leader": peers[0],
            "term": 6,
            "approximate_size": self.r.randint(60, 140) << 20,
            "approximate_keys": self.r.randint(600000, 900000),
        }

    def deliver(self, side, beat, seconds=2):
        """Sends a region heartbeat, and waits until it shows or is refused."""
        self.p.send(side, beat)
        want = beat["region"]["region_epoch"], beat["leader"]["id"]

        def shows():
            got = self.p.nodes[side].call("GetRegionByID", region_id=beat["region"]["id"])
            return (got["region"]["region_epoch"], got["leader"]["id"]) == want

        return until(shows, seconds, 0.005)

    def report(self, beat, cause="heartbeat", seconds=2):
        self.sent.append(copy.deepcopy(beat))
        self.p.compare(
            cause,
            "RegionHeartbeat " + describe(beat),
            lambda side: ("ok" if self.deliver(side, beat, seconds) else "ignored", ""),
            True,
        )
