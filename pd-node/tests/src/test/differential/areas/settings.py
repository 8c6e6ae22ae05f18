"""Cluster settings and schedulers."""

import json
import re

from node import PORT, VERSION

from areas.base import CHECKERS, Area, text
from areas.rules import Rules


class Settings(Area):
    WEIGHT, SECTIONS = (
        3,
        (
            "schedule",
            "replication",
            "pd-server",
            "replication-mode",
            "keyspace",
            "micro-service",
            "label-property",
            "cluster-version",
        ),
    )
    WORDS = {
        "leader-schedule-policy": ["size"],
        "region-score-formula-version": ["v1"],
        "store-limit-version": ["v2"],
        "key-type": ["raw", "txn"],
        "location-labels": ["zone,host", "zone"],
        "isolation-level": ["zone"],
        "metric-storage": ["http://127.0.0.1:%d" % PORT],
        "dashboard-address": ["none"],
        "runtime-services": ["a,b"],
        "replication-mode": ["majority"],
    }

    def state(self):
        self.get("config", shape=lambda v: {k: self.steady(v.get(k)) for k in self.SECTIONS})

    def steady(self, v):
        return (
            {k: x for k, x in v.items() if k not in ("store-limit", "schedulers-v2", "dashboard-address")}
            if isinstance(v, dict)
            else v
        )

    def value(self, key, old):
        """As pd-ctl sends it: a number if it reads as one, or else a string."""
        if old in ("true", "false"):
            return self.mostly(self.pick("true", "false"), True, "on", 1)
        if isinstance(old, bool):
            return self.pick(True, False, "false")
        if isinstance(old, (int, float)):
            return self.mostly(
                self.pick(*(0, 0.1, 0.5, 0.75, 0.9, 1) if old % 1 else (0, 1, 2, 5, 8, 40, 1000, 100000)),
                -1,
                2.5,
                "many",
                2147483647,
            )
        if re.fullmatch(r"(\d+[a-z]+)+", str(old)):
            return self.mostly(self.pick("0s", "50ms", "1s", "90s", "30m", "1.5h", "720h"), 10, "1d", "-1s")
        return self.mostly(self.pick(*self.WORDS.get(key, ["a"])), "", "other", 3)

    def do_set(self):
        section = self.pick(*["schedule"] * 6, "replication", "pd-server", "pd-server", "keyspace", "micro-service")
        if section not in self.p.config:
            return
        known = dict(self.p.config[section], **{"halt-scheduling": "false"} if section == "schedule" else {})
        key = self.pick(*[k for k, v in known.items() if not isinstance(v, (dict, list, type(None)))])
        value = self.value(key, known[key])
        if (
            key in ("patrol-region-interval", "hot-regions-write-interval", "min-resolved-ts-persistence-interval")
            and value in ("0s", "-1s")
            or key == "dashboard-address"
        ):
            return  # would disturb pd-server
        if key == "store-limit-version" and value == "":
            return  # pd-server then refuses all store limits until its restart
        self.later("POST", "config", {section + "." + key: known[key]})
        path, name = self.pick(
            ("config", key),
            ("config", section + "." + key),
            ({"schedule": "config/schedule", "replication": "config/replicate"}.get(section, "config"), key),
        )
        self.http("POST", path, body={name: value}, tag=key)

    do_set_2 = do_set_3 = do_set_4 = do_set

    def do_temporary(self):
        key, value = self.pick(
            ("max-merge-region-keys", 0),
            ("max-merge-region-size", 0),
            ("leader-schedule-limit", 0),
            ("region-schedule-limit", 40),
            ("max-snapshot-count", 40),
            ("merge-schedule-limit", 0),
            ("enable-location-replacement", "false"),
            ("max-pending-peer-count", 2147483647),
            ("enable-tikv-split-region", "false"),
            ("hot-region-schedule-limit", 0),
            ("replica-schedule-limit", 1),
        )
        body = {"schedule." + key: value}
        self.later("POST", "config?ttlSecond=0", body)
        self.http("POST", "config?ttlSecond={}", self.pick(300, 300, 0), body=body, tag=key)

    def clean(self):
        for method, path, body in self.undo:
            if "ttlSecond" in path:
                self.http(method, path, body=json.loads(body))
        super().clean()
        Rules.clean(self)  # twice, because some values depend on others

    def do_other(self):
        self.later("POST", "config", {"cluster-version": VERSION})
        mark = {"type": "reject-leader", "label-key": "zone", "label-value": self.pick("z1", "z2")}
        self.later("POST", "config/label-property", dict(mark, action="delete"))
        self.later("POST", "config/replication-mode", self.p.config["replication-mode"])
        sites = self.pick(
            ("label-key", "zone"),
            ("primary", "z1"),
            ("dr-replicas", 1),
            ("wait-store-timeout", "30s"),
            ("wait-recover-timeout", "1m"),
            ("pause-region-split", "true"),
        )
        path, body = self.pick(
            ("config/label-property", dict(mark, action=self.pick("set", "delete"))),
            ("config/cluster-version", {"cluster-version": self.pick("8.5.1", "v8.1.0", "8.5", "")}),
            ("config/replication-mode", {"dr-auto-sync": dict([sites])}),
            ("config", {"replication-mode.dr-auto-sync." + sites[0]: sites[1]}),
            ("config", {"log.level": self.mostly("info", "loud")}),
            (
                "config",
                {
                    self.pick(
                        "max-replica",
                        "schedule.nothing",
                        "lease",
                        "store-balance-rate",
                        "disable-make-up-replica",
                        "trace-region-flow",
                    ): self.pick(0, "false")
                },
            ),
        )
        self.http("POST", path, body=body, tag=min(body))

    def do_read(self):
        self.get(
            "config/"
            + self.pick("schedule", "replicate", "pd-server", "label-property", "replication-mode", "rule/pd/default"),
            shape=self.steady,
        )


class Schedulers(Area):
    WEIGHT = 2
    NAMES = (
        "balance-leader",
        "balance-region",
        "balance-hot-region",
        "evict-leader",
        "evict-leader",
        "grant-leader",
        "evict-slow-store",
        "evict-slow-trend",
        "shuffle-leader",
        "shuffle-region",
        "shuffle-hot-region",
        "random-merge",
        "label",
        "scatter-range",
        "grant-hot-region",
        "balance-witness",
        "transfer-witness-leader",
    )

    def prepare(self):
        super().prepare()
        self.first = {n: n.get("schedulers") for n in self.p.nodes}

    def state(self):
        for status in "", "?status=paused", "?status=disabled":
            self.get("schedulers" + status, shape=lambda v: dict.fromkeys(v or [], True))

    def clean(self):
        super().clean()
        for n in self.p.nodes:
            now = n.get("schedulers")
            for name in {*now} - {*self.first[n]}:
                n.http("DELETE", "schedulers/" + name)
            for name in {*self.first[n]} - {*now}:
                n.http("POST", "schedulers", {"name": name})
            n.http("POST", "schedulers/all", {"delay": 0})

    def name(self):
        return self.mostly(self.pick(*self.NAMES) + "-scheduler", "balance-leader")

    def listed(self):
        return self.mostly(self.pick(*sorted(self.p.nodes[0].get("schedulers") or ["none"])), self.name())

    def do_add(self):
        name = self.name()
        a, b = map(text, self.span())
        more = {
            "evict-leader": {"store_id": self.store_id()},
            "grant-leader": {"store_id": self.store_id()},
            "scatter-range": {"start_key": a, "end_key": b, "range_name": self.pick("t1", "t2")},
            "grant-hot-region": {"store-leader-id": self.pick("1", "4"), "store-id": "1,2,3"},
            "shuffle-hot-region": {"limit": 2},
        }.get(name[:-10], {})
        self.http(
            "POST",
            "schedulers",
            body={"name": self.pick(name, name, "scatter-range") if "scatter" in name else name, **more},
            tag=name,
        )

    do_add_2 = do_add

    def do_remove(self):
        name = self.listed()
        self.http("DELETE", "schedulers/{}", name, tag=name)

    def do_remove_store(self):
        self.http(
            "DELETE",
            self.pick("schedulers/{}-{}", "scheduler-config/{}/delete/{}"),
            self.pick("evict-leader-scheduler", "grant-leader-scheduler"),
            self.store_id(),
        )

    def do_pause(self):
        self.http(
            "POST",
            "schedulers/{}",
            self.pick(self.listed(), "all"),
            body={"delay": self.mostly(self.pick(0, 300), -1, "300")},
        )

    def do_configure(self):
        name = self.listed()
        ok, old = self.get("scheduler-config/{}/list", name, tag=name)
        old = (
            {k: v for k, v in old.items() if not re.match("ranges|disabled|evict-", k)}
            if ok and isinstance(old, dict)
            else None
        )
        if not old:
            return
        key = self.pick(*sorted(old))
        self.later("POST", "scheduler-config/%s/config" % name, {key: old[key]}) if key not in str(self.undo) else None
        words = {
            "priorities": [["key", "byte"], ["query", "byte"], ["byte"], ["byte", "byte"]],
            "formula": ["v1", "v2", "v3"],
            "store-id-ranges": [self.store_id()],
        }
        value = next((self.pick(*v) for k, v in words.items() if k in key), None) or Settings.value(self, key, old[key])
        self.http(
            "POST",
            "scheduler-config/{}/config",
            name,
            body={key.replace("store-id-ranges", "store_id"): value},
            tag=name + " " + key,
        )
        self.get("scheduler-config/{}/list", name, tag=name)

    do_configure_2, WORDS = do_configure, {}

    def do_read(self):
        self.get(
            "config/schedule",
            shape=lambda v: {x["type"] + "".join(x["args"] or [])[-2:]: x for x in v["schedulers-v2"]},
        )
        self.get("checker/{}", self.mostly(self.pick(*CHECKERS), "x"))
