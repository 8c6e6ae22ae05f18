"""Registration, heartbeats, labels, limits and removal of stores."""

import json
import time
from urllib.parse import quote

from node import VERSION, until
from pair import unordered

from areas.base import STORES, TIMED, Area, labels, stats


class Stores(Area):
    LAYOUT, ANCHOR = 3, True

    def state(self):
        self.get("stores?state=0&state=1&state=2", shape=self.served)
        self.get("stores/limit")
        self.get("config/cluster-version")

    def served(self, value):
        """Without the states that timers set."""

        def tidy(fields):
            return {
                k: sorted(v, key=str) if k == "labels" else v for k, v in fields.items() if (k, str(v)) not in TIMED
            }

        return unordered(json.loads(json.dumps(value), object_hook=tidy))

    def prepare(self):
        super().prepare()
        self.extra, self.heard, self.destroyed = [], {}, set()

    def store_id(self):
        return self.mostly(self.pick(*STORES, *self.extra), 99)

    def destroy(self, s):
        """Waits first, because pd-node accepts force only for a store that has been silent for 20 s."""
        until(lambda: self.p.keep_alive() or time.time() > self.heard.get(s, 0) + 22, 30, 0.3)
        self.http("DELETE", "store/{}?force", s)
        self.destroyed.add(s)

    def clean(self):
        for s in self.extra:
            self.destroy(s)
            self.p.stores.pop(s, None)
        super().clean()
        self.http("POST", "config", body={"cluster-version": VERSION})
        for s in STORES:
            self.p.stores[s] = stats(s)
            self.http("POST", "store/{}/state?state=Up", s)
            self.http("POST", "store/{}/label?force", s, body={"zone": "z1"})
            self.grpc("PutStore", store=dict(self.store(s), address="mock://away-%d" % s))
            self.http("POST", "store/{}/weight", s, body={"leader": 1, "region": 1})
        for s in STORES:
            self.grpc("PutStore", store=self.store(s))
        for s in self.extra:
            self.buried(s)
        self.http("DELETE", "stores/remove-tombstone")
        self.http("POST", "stores/limit", body={"rate": 6000})
        self.p.keep_alive(True)

    def buried(self, s):
        until(
            lambda: (
                self.p.keep_alive() or all('"Offline"' not in n.http("GET", "store/%d" % s)[1] for n in self.p.nodes)
            ),
            25,
            0.3,
        )

    def label(self):
        return self.mostly(self.pick("zone", "host", "rack", "disk"), "Zone", "engine", "a b", "$mode"), self.mostly(
            self.pick("z1", "z2", "ssd"), "", "Z1", "a,b"
        )

    def do_put(self):
        s = self.base + 900 + len(self.extra) if self.rarely(0.12) else self.pick(*STORES, *self.extra)
        if s in self.destroyed and self.p.nodes[0].http("GET", "store/%d" % s)[0] != 200:
            return  # Only pd-server would take the store back, and the states would differ from then on.
        meta = self.store(s)
        meta.update(
            self.pick(
                {},
                {"labels": []},
                {"labels": labels(**dict(self.some(self.label)))},
                {"address": "mock://store-%d" % self.pick(1, 2, 50)},
                {"version": self.pick("8.5.3", "v8.5.1", "9.0.0-beta.1", "8.1.0", "7.5.0", "", "x")},
                {
                    "status_address": self.p.nodes[0].addr,
                    "git_hash": "abc",
                    "deploy_path": "/bin",
                    "peer_address": "mock://peer",
                },
            )
        )
        if s not in STORES and s not in self.extra:
            self.extra.append(s)
        self.grpc("PutStore", store=meta)

    def do_beat(self):
        more = self.pick(
            {},
            {"is_busy": True},
            {"slow_score": 50},
            {"sending_snap_count": 2, "receiving_snap_count": 1},
            {"region_count": 9},
            {"is_apply_busy": True},
        )
        s = self.store_id()
        if s in self.p.stores:
            self.p.stores[s] = stats(s, **more)
        self.grpc("StoreHeartbeat", stats=stats(s, **more))
        self.heard[s] = time.time()

    def do_label(self):
        path, store = self.pick("store/{}/label", "store/{}/label?force=true"), self.store_id()
        # After a rewrite, pd-server would keep a label without a value.
        body = {key: value or "z3" * ("force" in path) for key, value in self.some(self.label, 2)}
        self.http("POST", path, store, body=body, tag="engine" * ("engine" in body))

    def do_unlabel(self):
        store, key = self.store_id(), self.label()[0]
        self.http("DELETE", "store/{}/label", store, body=key, tag="engine" * (key == "engine"))

    def do_weight(self):
        self.http(
            "POST",
            "store/{}/weight",
            self.store_id(),
            body={"leader": self.mostly(self.pick(0, 0.5, 2), -1, "2"), "region": self.pick(0, 1, 1.5)},
        )

    def do_limit(self):
        body = {
            "rate": self.mostly(self.pick(0.5, 30, 200, 1e8), 0, -1, "9"),
            **self.mostly(self.pick({}, {"type": "add-peer"}, {"type": "remove-peer"}), {"type": "add"}),
        }
        if self.rarely(0.5):
            return self.http("POST", "store/{}/limit", self.store_id(), body=body)
        self.http(
            "POST",
            "stores/limit",
            body={
                **body,
                **self.pick({}, {"labels": {"zone": "z1"}}, {"labels": {"engine": self.pick("tiflash", "tikv")}}),
            },
        )

    def do_delete(self):
        s = self.store_id()
        if s not in self.extra:
            return self.http("DELETE", "store/{}", s)
        force = self.pick("", "?force")
        self.p.quiet = True
        if force:
            self.destroy(s)
        else:
            self.http("DELETE", "store/{}", s)
        self.buried(s)
        self.p.quiet = False
        self.p.trace.append("DELETE store/%d%s, and wait for Tombstone" % (s, force))
        self.p.check_state("Tombstone")

    def do_cancel(self):
        self.http("POST", "store/{}/state?state=" + self.mostly("Up", "Tombstone", "up"), self.store_id())

    def do_forget(self):
        self.http("DELETE", "stores/remove-tombstone")

    def do_setting(self):
        self.set(
            *self.pick(
                ("location-labels", "zone,host"),
                ("strictly-match-label", "true"),
                ("max-replicas", 5),
                ("enable-placement-rules", "false"),
            ),
            "replication",
        )

    def do_read(self):
        s = self.store_id()
        self.grpc("GetStore", self.served, store_id=s)
        self.grpc("GetAllStores", self.served, exclude_tombstone_stores=self.rarely(0.5))
        self.get("store/{}", s, shape=self.served)
        self.get(
            self.pick(
                "stores", "stores?state=1", "stores?state=2", "stores/check?state=Up", "stores/check?state=offline"
            ),
            shape=self.served,
        )
        self.get("labels", shape=unordered)
        self.get("labels/stores?name={}&value={}", *map(quote, self.label()), shape=self.served)
        self.get(self.pick("stores/limit?include_tombstone=true", "stores/limit/scene", "config/replicate"))
