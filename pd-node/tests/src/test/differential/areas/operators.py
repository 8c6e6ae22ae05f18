"""Manual operators, repairs and merges, with stores that obey each server separately."""

import copy
import json
import threading

from node import until

from areas.base import CHECKERS, DEAD, DEFAULT_RULE, KEYS, STORES, Area, labels, stats, wire
from areas.regions import Regions
from areas.rules import Labels, Rules


class Operators(Area):
    STEPS, LAYOUT, ANCHOR = 12, 3, True

    def obey(self, beat, order):
        """Does what TiKV would do. Returns the command in words, and leaves out the choices among equal stores."""
        meta = beat["region"]
        peers = meta["peers"]
        if "transfer_leader" in order:
            beat.update(
                leader=next(p for p in peers if p["id"] == order["transfer_leader"]["peer"]["id"]),
                term=beat["term"] + 1,
            )
            return "leader"
        if "merge" in order:
            return "merge into %d" % (order["merge"]["target"]["id"] - self.base)
        if "split_region" in order:
            return "split " + json.dumps(order["split_region"])
        changes = [order["change_peer"]] if "change_peer" in order else order["change_peer_v2"].get("changes", [])
        words = []
        if not changes:
            for p in peers:
                p["role"] = {"IncomingVoter": "Voter", "DemotingVoter": "Learner"}.get(
                    p.get("role"), p.get("role", "Voter")
                )
        for change in changes:
            kind, s = change.get("change_type", "AddNode"), change["peer"]["store_id"]
            peer = next((p for p in peers if p["store_id"] == s), None)
            words.append("%s %d" % (kind, s))
            if kind == "RemoveNode":
                peers.remove(peer)
                continue
            if not peer:
                peers.append(peer := {"id": change["peer"]["id"], "store_id": s})
            peer["role"] = {"AddNode": ("Voter", "IncomingVoter"), "AddLearnerNode": ("Learner", "DemotingVoter")}[
                kind
            ][len(changes) > 1]
        meta["region_epoch"]["conf_ver"] += len(changes) or 2
        here = {p["id"] for p in peers}
        beat.update(
            pending_peers=[p for p in beat.get("pending_peers", []) if p["id"] in here],
            down_peers=[d for d in beat.get("down_peers", []) if d["peer"]["id"] in here],
        )
        return ", ".join(sorted(words)) or "leave joint state"

    def follow(self, side, beat, patience):
        """Carries out one server's commands for a copy of the region. Returns the region, the operators and the commands."""
        beat, id, names, words = copy.deepcopy(beat), beat["region"]["id"], [], []
        operator = lambda: self.p.nodes[side].call("GetOperator", region_id=id)
        current = lambda m: (
            m.get("region_id") == id
            and m.get("region_epoch") == beat["region"]["region_epoch"]
            and m["target_peer"]["id"] == beat["leader"]["id"]
        )
        while len(words) < 25 and until(lambda: operator().get("status") == "RUNNING", patience(len(words)), 0.03):
            name = operator().get("desc")
            order = self.p.hear(side, 1, current) or self.p.hear(
                side, 5 * (operator().get("status") == "RUNNING" and "merge" not in name), current
            )
            if not order:
                break
            if name not in names:
                names.append(name)
            words.append(self.obey(beat, order))
            self.p.keep_alive()
            if words[-1][:5] in ("merge", "split"):
                break
            self.deliver(side, beat)
        return beat, names, words

    def do_add(self):
        beat = self.region()
        id = self.mostly(beat["region"]["id"], 99)
        on = [p["store_id"] for p in beat["region"]["peers"]]
        inside, outside = (
            self.mostly(self.pick(*on), self.store_id()),
            self.mostly(self.pick(*[s for s in STORES if s not in on] or [1]), self.store_id()),
        )
        targets = self.r.sample(range(1, 7), self.pick(2, 3, 3, 4))
        roles = [self.pick("leader", "voter")] + [self.pick("voter", "follower", "learner") for _ in targets[1:]]
        name, more = self.pick(
            ("transfer-leader", {"to_store_id": inside}),
            ("transfer-peer", {"from_store_id": inside, "to_store_id": outside}),
            ("add-peer", {"store_id": outside}),
            ("add-learner", {"store_id": outside}),
            ("remove-peer", {"store_id": inside}),
            ("transfer-region", {"to_store_ids": targets, **self.mostly({"peer_roles": roles}, {})}),
            ("merge-region", {"source_region_id": id, "target_region_id": self.region_id()}),
            (
                "split-region",
                self.pick(
                    {"policy": "scan"}, {"policy": "approximate"}, {"policy": "usekey", "keys": [self.pick(*KEYS)]}
                ),
            ),
        )
        if not self.http("POST", "operators", body={"name": name, "region_id": id, **more}, tag=name)[0]:
            return
        self.grpc("GetOperator", region_id=id, tag=name)
        if self.rarely(0.2):
            self.http("DELETE", "operators/{}", id)
            self.grpc("GetOperator", region_id=id, tag="deleted")
        ends = [self.follow(side, beat, lambda done: 0.05) for side in (0, 1)]
        self.p.compare(
            "commands <%s>" % name,
            "the stores obey",
            lambda side: ("ok", "; ".join(w for w in ends[side][2] if w != "leader" or name == "transfer-leader")),
            True,
        )
        self.settle(beat, ends)

    do_add_2 = do_add_3 = do_add_4 = do_add

    def settle(self, beat, ends):
        """Both servers get pd-server's result, as a new region."""
        beat.update(ends[0][0])
        beat["region"].update(id=self.p.fresh())
        beat["region"]["region_epoch"]["version"] += 1
        self.cancel_operators()
        self.report(beat)

    def do_scatter(self):
        beat = self.region()
        id = self.mostly(beat["region"]["id"], 99)
        self.grpc(
            "ScatterRegion",
            **self.pick(
                {"region_id": id},
                {"regions_id": [id], "retry_limit": 1, "group": "g"},
                {"regions_id": [id, 99], "skip_store_limit": True},
            ),
        )
        ends = [self.follow(side, beat, lambda done: 0.05) for side in (0, 1)]
        self.p.compare(
            "scattered",
            "the stores obey",
            lambda side: (
                "ok",
                sorted(
                    (p.get("role", "Voter"), p["store_id"] == self.p.tiflash) for p in ends[side][0]["region"]["peers"]
                ),
            ),
            True,
        )
        self.settle(beat, ends)

    def do_split(self):
        """As TiDB's SPLIT TABLE and BR do it: the call returns once the new region has reported."""
        beat, key = self.region(), self.pick(*KEYS)
        at = self.regions.index(beat)
        meta = beat["region"]
        if not meta["start_key"] <= wire(key) < meta["end_key"]:
            return
        left, right = (
            self.new_region(meta["start_key"][4:], key, [p["store_id"] for p in meta["peers"]]),
            copy.deepcopy(beat),
        )
        left["region"]["region_epoch"]["version"] = right["region"]["region_epoch"]["version"] = (
            meta["region_epoch"]["version"] + 1
        )
        right["region"]["start_key"] = wire(key)

        def store(side):
            if self.p.hear(side, 3, lambda m: m.get("region_id") == meta["id"] and "split_region" in m):
                self.deliver(side, right)
                self.deliver(side, left)

        def ask(side):
            if meta["start_key"] != wire(key):
                threading.Thread(target=store, args=[side]).start()
            return "ok", self.p.nodes[side].call("SplitRegions", 8, split_keys=[wire(key)], retry_limit=1)

        if self.p.compare("SplitRegions", "SplitRegions " + key, ask, True)[1].get("regions_id"):
            self.regions[at : at + 1] = [left, right][meta["start_key"] == wire(key) :]

    def do_scene(self):
        s = self.pick(*STORES)
        self.later("POST", "store/%d/state?state=Up" % s)
        self.later("DELETE", "schedulers/evict-leader-scheduler")
        self.pick(
            lambda: self.http("DELETE", "store/{}", s),
            lambda: self.set("enable-joint-consensus", "false"),
            lambda: Regions.do_load(self),
            lambda: self.set("halt-scheduling", self.pick("true", "false", "false")),
            lambda: self.http("POST", "schedulers", body={"name": "evict-leader-scheduler", "store_id": s}),
            lambda: self.http(
                "POST", "regions/accelerate-schedule", body=dict(zip(("start_key", "end_key"), self.span()))
            ),
        )()


class Checkers(Operators):
    """One region with something wrong. Both servers repair it; the first operator and the shape of the result are compared."""

    STEPS, LAYOUT, WEIGHT = 4, 0, 3

    def prepare(self):
        super().prepare()
        until(
            lambda: self.p.keep_alive() or all('"Down"' in n.http("GET", "store/%d" % DEAD)[1] for n in self.p.nodes),
            40,
            0.5,
        )

    def step(self, dice):
        self.r = dice
        self.damage()
        self.rarely(0.6) and self.repair()

    def clean(self):
        Rules.clean(self)
        self.p.stores.update({s: stats(s) for s in STORES})
        self.p.keep_alive(True)

    def damage(self):
        beat, s = self.regions[0], self.pick(*STORES)
        self.later("POST", "store/%d/state?state=Up" % s)
        zone = lambda *z: [{"key": "zone", "op": "in", "values": list(z)}]
        rule = lambda id, role, count, **more: dict(DEFAULT_RULE, id=id, role=role, count=count, **more)
        rules = self.pick(
            [rule("default", "voter", 2), rule("a", "leader", 1, label_constraints=zone("z2"))],
            [rule("default", "voter", 3, label_constraints=zone("z1", "z2"))],
            [rule("f", "learner", 1, label_constraints=[{"key": "engine", "op": "in", "values": ["tiflash"]}])],
            [rule("l", "learner", 1)],
            [
                rule("default", "voter", 2, label_constraints=zone("z1")),
                rule("a", "follower", 1, label_constraints=zone("z3")),
            ],
            [rule("s", "learner", 1, start_key=KEYS[3], end_key=KEYS[5])],
        )

        def dead():
            peers = beat["region"]["peers"]
            lost = self.pick(*peers)
            if lost["id"] == beat["leader"]["id"] or any(p["store_id"] == DEAD for p in peers):
                return
            lost.update(id=self.p.fresh(), store_id=DEAD)
            beat["region"]["region_epoch"]["conf_ver"] += 2
            beat.update(down_peers=[{"peer": lost, "down_seconds": 9000}], pending_peers=[lost])
            self.report(beat)

        def busy():
            self.p.stores[s] = stats(
                s, **self.pick({"is_busy": True}, {"available": 1 << 20}, {"receiving_snap_count": 99})
            )
            self.grpc("StoreHeartbeat", stats=self.p.stores[s])

        def reject():
            mark = {"type": "reject-leader", "label-key": "zone", "label-value": STORES[s]}
            self.later("POST", "config/label-property", dict(mark, action="delete"))
            self.http("POST", "config/label-property", body=dict(mark, action="set"))

        self.pick(
            *[lambda: Regions.do_peers(self)] * 4,
            lambda: Regions.do_load(self),
            lambda: self.http("DELETE", "store/{}", self.pick(*beat["region"]["peers"])["store_id"]),
            busy,
            reject,
            dead,
            dead,
            *[lambda: self.http("POST", "config/rules", body=rules)] * 3,
            lambda: self.set("max-replicas", self.pick(1, 2, 4, 5), "replication"),
            lambda: self.set("enable-placement-rules", "false", "replication"),
            *[
                lambda: (
                    self.set("location-labels", "zone,host", "replication")
                    and self.set("isolation-level", self.pick("", "zone"), "replication")
                )
            ]
            * 2,
            lambda: self.set(
                "enable-"
                + self.pick(
                    "joint-consensus",
                    "remove-down-replica",
                    "make-up-replica",
                    "remove-extra-replica",
                    "location-replacement",
                    "replace-offline-replica",
                ),
                "false",
            ),
        )()
        for p in beat["region"]["peers"]:
            self.later("POST", "store/%d/state?state=Up" % p["store_id"])

    def repair(self):
        beat, ends = self.regions[self.LAYOUT // 2], []
        for side, n in enumerate(self.p.nodes):
            for name in CHECKERS:
                n.http("POST", "checker/" + name, {"delay": 0})
            ends.append(self.follow(side, beat, lambda done: 3 if side and done < len(ends[0][2]) else 0.3))
            for name in CHECKERS:
                n.http("POST", "checker/" + name, {"delay": 10**6})
        n = self.p.nodes[0]
        gone = {DEAD, *[s["store"]["id"] for s in n.get("stores?state=1")["stores"]]}
        status, rules = n.http("GET", "config/rules")
        spread = (
            rules.count('"host"') == rules.count('"role"')
            if status == 200
            else n.get("config/replicate")["location-labels"]
        )

        def zones(side):
            peers = ends[side][0]["region"]["peers"]
            return len({STORES.get(p["store_id"], "z2") for p in peers if p.get("role") != "Learner"})

        def result(side):
            end, names, words = ends[side]
            peers = end["region"]["peers"]
            voters = [p["store_id"] for p in peers if p.get("role") != "Learner"]
            first = names[0] if names else "none"
            gains = first == "move-to-better-location" and zones(side) > zones(1 - side)
            return "ok", {
                "first": "voters-in-more-zones" if gains else first,
                "voters": len(voters),
                "learners": len(peers) - len(voters),
                "on lost stores": len(gone & {p["store_id"] for p in peers}),
                "zones": spread and zones(side),
                "endless": len(words) >= 25,
                "end": [w for w in words if w[:5] in ("merge", "split")],
            }

        self.p.compare("repair", "checkers run; pd-server: %s; pd-node: %s" % (ends[0][1:], ends[1][1:]), result, True)
        self.settle(beat, ends)


class Merges(Checkers):
    """The middle one of three regions is small."""

    LAYOUT, WEIGHT = 2, 2

    def clean(self):
        Labels.clean(self)
        super().clean()

    NAMES = Labels.NAMES

    def damage(self):
        beat = self.regions[1]
        beat.update(
            approximate_size=self.pick(1, 1, 20, 54, 55) << 20, approximate_keys=self.pick(0, 9, 540000, 540001)
        )
        self.report(beat)
        a, b = [
            k[4:]
            for k in (
                self.pick(*self.regions[:2])["region"]["start_key"],
                self.pick(*self.regions[1:])["region"]["end_key"],
            )
        ]
        label = {
            "id": self.NAMES[0],
            "labels": labels(**self.pick({"merge_option": "deny"}, {"merge_option": "allow"}, {"schedule": "deny"})),
            "rule_type": "key-range",
            "data": [{"start_key": a, "end_key": b}],
        }

        def neighbour():
            other = self.regions[self.pick(0, 2)]
            other.update(
                self.pick(
                    {"approximate_size": self.pick(90, 600, 3000) << 20},
                    {"pending_peers": other["region"]["peers"][2:]},
                )
            )
            self.report(other)

        self.pick(
            lambda: self.http("POST", "config/region-label/rule", body=label),
            lambda: self.http(
                "POST", "config/rule", body=dict(DEFAULT_RULE, id="t", override=True, index=1, start_key=a, end_key=b)
            ),
            lambda: self.set(
                *self.pick(
                    ("enable-one-way-merge", "true"),
                    ("enable-cross-table-merge", "false"),
                    ("max-merge-region-size", 20),
                    ("max-merge-region-keys", 5),
                    ("merge-schedule-limit", 0),
                )
            ),
            lambda: self.set("key-type", self.pick("raw", "txn"), "pd-server"),
            neighbour,
            lambda: None,
        )()
