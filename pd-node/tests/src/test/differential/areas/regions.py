"""Region heartbeats, splits, merges and lookups."""

import copy
import json
import re
import time

from node import MAJOR
from pair import unordered

from areas.base import KEYS, STORES, Area, text, wire


class Regions(Area):
    STEPS, LAYOUT, WEIGHT = 40, 4, 2

    def state(self):
        self.get("regions", shape=unordered)

    def do_split(self):
        old = self.region()
        meta = old["region"]
        start, end = meta["start_key"][4:], meta["end_key"][4:]
        keys = sorted({k for k in self.some(self.key) if k > start and (not end or k < end)})
        if not keys:
            return
        self.grpc(
            "AskBatchSplit", lambda v: [len(i["new_peer_ids"]) for i in v["ids"]], region=meta, split_count=len(keys)
        )
        meta["region_epoch"]["version"] += len(keys)
        meta["start_key"] = wire(keys[-1])
        old.update(pending_peers=[], down_peers=[])
        parts = []
        for a, b in zip([start] + keys, keys):
            new = copy.deepcopy(old)
            new["region"].update(id=self.p.fresh(), start_key=wire(a), end_key=wire(b))
            new.update(term=6, approximate_size=0, approximate_keys=0)
            for peer in new["region"]["peers"]:
                peer["id"] = self.p.fresh()
            parts.append(new)
        at = self.regions.index(old)
        self.regions[at:at] = parts
        parts = parts + [old]
        self.grpc("ReportBatchSplit", regions=[part["region"] for part in parts])
        for part in self.r.sample(parts, len(parts)):
            if not self.rarely(0.2):
                self.report(part, "split")

    def do_merge(self):
        if len(self.regions) < 2:
            return
        at = self.pick(*range(len(self.regions) - 1))
        left, right = [b["region"] for b in self.regions[at : at + 2]]
        self.regions.pop(at + self.pick(0, 1))
        kept = self.regions[at]
        kept["region"]["region_epoch"]["version"] = max(m["region_epoch"]["version"] for m in (left, right)) + 2
        kept["region"].update(start_key=left["start_key"], end_key=right["end_key"])
        self.report(kept, "merge")

    def do_peers(self):
        beat = self.region()
        peers, s = beat["region"]["peers"], self.pick(*STORES)
        peer = next((p for p in peers if p["store_id"] == s), None)
        if peer is beat["leader"]:
            return
        if not peer:
            peers.append({"id": self.p.fresh(), "store_id": s, "role": "Learner"})
        elif self.rarely(0.5):
            peers.remove(peer)
        else:
            peer["role"] = self.pick("Voter", "Voter", "IncomingVoter", "DemotingVoter")
        beat["region"]["region_epoch"]["conf_ver"] += 1
        beat.update(pending_peers=[], down_peers=[])
        self.report(beat, "peer change")

    def do_leader(self):
        beat = self.region()
        beat.update(
            leader=self.pick(*[p for p in beat["region"]["peers"] if p.get("role") != "Learner"]),
            term=beat["term"] + 1,
            pending_peers=[],
            down_peers=[],
        )
        self.report(beat, "leader change")

    def do_load(self):
        beat = self.region()
        others = [p for p in beat["region"]["peers"] if p is not beat["leader"] and self.rarely(0.3)]
        now = int(time.time())
        change = self.pick(
            {"pending_peers": others},
            {"down_peers": [{"peer": p, "down_seconds": 400} for p in others], "pending_peers": others},
            {
                "approximate_size": self.pick(1, 1 << 20, 5 << 20, 150 << 20, 900 << 20),
                "approximate_keys": self.pick(0, 10, 300000, 5000000),
                "approximate_kv_size": self.pick(0, 9 << 20),
            },
            {
                "bytes_written": self.r.randint(0, 10**8),
                "bytes_read": self.r.randint(0, 10**8),
                "keys_written": self.r.randint(0, 9999),
                "keys_read": self.r.randint(0, 9999),
                "cpu_usage": self.r.randint(0, 999),
                "query_stats": {"Get": self.r.randint(0, 999), "Put": 5},
                "interval": {"start_timestamp": now - 60, "end_timestamp": now},
            },
        )
        beat.update(change)
        self.report(beat, "heartbeat with " + min(change))

    def do_flashback(self):
        beat = self.region()
        on = not beat["region"].get("is_in_flashback")
        beat["region"].update(is_in_flashback=on, flashback_start_ts=77 * on)
        self.report(beat, "flashback")

    def do_stale(self):
        old = self.pick(*self.sent)
        self.report(old, "old heartbeat", 0.1)
        self.grpc("AskBatchSplit", lambda v: len(v["ids"]), "old epoch", region=old["region"], split_count=1)

    def do_buckets(self):
        meta = self.region()["region"]
        counts = dict.fromkeys(("read_bytes", "write_bytes", "read_qps", "write_qps", "read_keys", "write_keys"), [5])
        fields = {
            "buckets": {
                "region_id": meta["id"],
                "version": self.pick(1, 2, 3),
                "keys": [meta["start_key"], meta["end_key"]],
                "stats": counts,
                "period_in_ms": 1000,
            }
        }

        def ask(side):
            node = self.p.nodes[side]
            path, make, codec = node.stub("ReportBuckets")
            node.ch.stream_unary(path, **codec).future(iter([make(fields)]), timeout=5).exception()
            return "ok", ""

        self.p.compare("ReportBuckets", "ReportBuckets " + json.dumps(fields), ask, True)
        self.grpc("GetRegionByID", region_id=meta["id"], need_buckets=True)

    def do_drop(self):
        if self.rarely(0.3):
            self.http("DELETE", "admin/cache/region/{}", self.region_id())

    def do_route(self):
        (a, b), limit = self.span(), self.pick(0, 1, 2, 128, -1)
        cuts = sorted(self.r.sample(["", *KEYS], self.pick(2, 4, 6)))
        for method in "GetRegion", "GetPrevRegion":
            self.grpc(method, region_key=wire(self.key() + self.pick("", "00")))
        self.grpc("GetRegionByID", region_id=self.region_id())
        self.grpc("ScanRegions", start_key=wire(a), end_key=wire(b), limit=limit)
        ranges = [
            {"start_key": wire(x), "end_key": wire(y)}
            for x, y in zip(cuts[::2], cuts[1:-1:2] + [self.pick(cuts[-1], "")])
        ]
        if MAJOR >= 8:
            self.grpc(
                "BatchScanRegions",
                ranges=self.mostly(ranges, ranges[::-1], ranges * 2),
                limit=limit,
                contain_all_key_range=self.rarely(0.5),
            )

    def do_query(self):
        a, b = map(text, self.span())
        self.get("region/id/{}", self.region_id())
        self.get("region/key/{}", text(self.pick(*KEYS)))
        if MAJOR >= 8:
            self.get("region/key/{}?format=hex", self.pick(*KEYS))
        self.get("regions/key?key={}&end_key={}&limit={}", a, b, self.pick(-1, 0, 1, 16))
        if MAJOR >= 8:
            self.get("regions/key?format=hex&key={}&end_key={}", *self.span())
        self.get("stats/region?start_key={}&end_key={}" + self.pick("", "&count"), a, b)
        id = self.region_id()
        self.get(
            "regions/sibling/{}",
            id,
            tag="last" * (id == self.regions[-1]["region"]["id"]),
            shape=lambda v: [x["id"] for x in v["regions"]],
        )
        self.get("regions/store/{}", self.store_id(), shape=unordered)
        self.get(self.pick("regions/count", "regions/range-holes"))
        self.get("regions/replicated?startKey={}&endKey={}", *self.span())

    def do_lists(self):
        kind = self.pick(
            "miss-peer",
            "extra-peer",
            "pending-peer",
            "down-peer",
            "learner-peer",
            "offline-peer",
            "empty-region",
            "oversized-region",
            "undersized-region",
        )
        self.get("regions/check/" + kind, shape=unordered)
        self.get(self.pick("regions/check/hist-size?bound=50", "regions/check/hist-keys?bound=500000"), shape=unordered)
        order, field = self.pick(
            ("writeflow", "written_bytes"),
            ("readflow", "read_bytes"),
            ("size", "approximate_size"),
            ("keys", "approximate_keys"),
            ("cpu", "cpu_usage"),
        )
        self.get(
            "regions/%s?limit={}" % order, self.pick(1, 3, 16), shape=lambda v: [x.get(field) for x in v["regions"]]
        )
        self.get(
            "stores",
            shape=lambda v: {
                str(s["store"]["id"]): {k: x for k, x in s["status"].items() if re.search("count|size", k)}
                for s in v["stores"]
            },
        )
