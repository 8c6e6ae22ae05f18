"""Safe points, resource groups, keyspaces and the meta storage."""

import json
import re
import time
from urllib.parse import quote

import messages
from node import MAJOR

from areas.base import STORES, Area


class SafePoints(Area):
    def prepare(self):
        super().prepare()
        self.grpc("UpdateServiceGCSafePoint", service_id="gc_worker", TTL=(1 << 63) - 1, safe_point=self.base)
        self.grpc("UpdateGCSafePoint", safe_point=self.base)

    def state(self):
        self.get(
            "gc/safepoint",
            shape=lambda v: dict(
                v,
                service_gc_safe_points={
                    x["service_id"]: dict(x, expired_at=self.hours(x["expired_at"] - time.time()))
                    for x in v["service_gc_safe_points"]
                },
            ),
        )

    def hours(self, seconds):
        return min(round(seconds / 3600), 10**6)

    def clean(self):
        for name in "br", "ticdc-default-1", "lightning/1":
            self.grpc("UpdateServiceGCSafePoint", service_id=name, TTL=0)

    def point(self):
        return self.mostly(self.base + self.r.randint(0, 900), 0, self.base - 5)

    def do_service(self):
        name = self.pick("br", "ticdc-default-1", "lightning/1")
        ttl = self.pick(3600, 86400, (1 << 63) - 1, 0, -1)
        point = self.point()
        services = self.p.nodes[0].get("gc/safepoint")["service_gc_safe_points"]
        below = point < min((x["safe_point"] for x in services), default=0)
        self.grpc(
            "UpdateServiceGCSafePoint",
            lambda v: dict(v, TTL=self.hours(v.get("TTL", 0))),
            "remove" if ttl <= 0 else "below all" * below,
            service_id=name,
            TTL=ttl,
            safe_point=point,
        )

    do_service_2 = do_service

    def do_round(self):
        target = self.point()
        ok, answer = self.grpc(
            "UpdateServiceGCSafePoint",
            lambda v: dict(v, TTL=self.hours(v.get("TTL", 0))),
            "gc_worker",
            service_id="gc_worker",
            TTL=self.mostly((1 << 63) - 1, 60, 0),
            safe_point=target,
        )
        if ok:
            self.grpc("UpdateGCSafePoint", safe_point=min(target, answer.get("min_safe_point", 0)))
            self.grpc("GetGCSafePoint")

    def do_delete(self):
        self.http("DELETE", "gc/safepoint/{}", self.pick("br", "ticdc-default-1", "nobody", "gc_worker"))

    def do_resolved(self):
        for s in self.r.sample(list(STORES), self.pick(1, 6, 7)):
            self.p.nodes[0].call("ReportMinResolvedTS", store_id=s, min_resolved_ts=(ts := self.point()))
            self.p.nodes[1].call("ReportMinResolvedTS", store_id=s, min_resolved_ts=ts)
        self.grpc("ReportMinResolvedTS", store_id=self.store_id(), min_resolved_ts=self.point())
        self.get("min-resolved-ts/{}", self.store_id())
        self.get(
            "min-resolved-ts?scope=" + self.pick("cluster", "1,2", "7", "99", "x"),
            shape=lambda v: dict(
                v, min_resolved_ts=v["min_resolved_ts"] if len(v["stores_min_resolved_ts"] or []) < 3 else 0
            ),
        )

    def do_external(self):
        self.grpc("SetExternalTimestamp", timestamp=self.mostly(self.point(), 1 << 62))
        self.grpc("GetExternalTimestamp")

    def do_marker(self):
        path = "admin/cluster/markers/snapshot-recovering"
        self.http("POST", path)
        self.get(path)
        self.grpc("IsSnapshotRecovering")
        self.http("DELETE", path)


class ResourceGroups(Area):
    RPC, URL, NAMES = (
        "resource_manager.ResourceManager/",
        "/resource-manager/api/v1/config/",
        ("oltp", "batch", "default"),
    )

    def settings(self, value):
        return json.loads(
            re.sub(r', "tokens": [^,}]+|, "state": \{[^}]*\}', "", json.dumps(value))
        )  # tokens grow with time

    def state(self):
        self.grpc(self.RPC + "ListResourceGroups", self.settings)

    def clean(self):
        for name in self.NAMES[:2]:
            self.grpc(self.RPC + "DeleteResourceGroup", resource_group_name=name)
        self.grpc(
            self.RPC + "AddResourceGroup",
            group={
                "name": "default",
                "mode": "RUMode",
                "priority": 8,
                "r_u_settings": {"r_u": {"settings": {"fill_rate": 2147483647, "burst_limit": -1}}},
            },
        )
        super().clean()

    def name(self):
        return self.mostly(self.pick(*self.NAMES), "nobody")

    def do_put(self):
        rate = self.pick(0, 100, 5000, 2147483647)
        name = self.mostly(self.pick(*self.NAMES), "", "x" * 33)
        group = {
            "name": name,
            "mode": "RUMode",
            "priority": self.mostly(self.pick(1, 8, 16), 0, 17),
            "r_u_settings": {"r_u": {"settings": {"fill_rate": rate, "burst_limit": self.pick(rate, -1)}}},
        }
        if self.rarely(0.3):
            group["background_settings"] = {
                "job_types": self.pick([], ["br", "ddl"]),
                "utilization_limit": self.pick(0, 30),
            }
        if self.rarely(0.3):
            group["runaway_settings"] = {
                "rule": self.pick({"exec_elapsed_time_ms": 1000}, {"processed_keys": 9, "request_unit": 5}),
                "action": self.pick("Kill", "SwitchGroup"),
                "switch_group_name": self.pick("", "batch"),
                "watch": self.pick(None, {"lasting_duration_ms": 60000, "type": "Similar"}),
            }
        self.grpc(self.RPC + self.pick("AddResourceGroup", "ModifyResourceGroup"), group=group)

    do_put_2 = do_put

    def do_delete(self):
        self.grpc(self.RPC + "DeleteResourceGroup", resource_group_name=self.name())

    def do_delete_over_http(self):
        self.http("DELETE", "/resource-manager/api/v1/config/group/{}", self.pick(*self.NAMES[:2]))

    def do_read(self):
        self.grpc(self.RPC + "GetResourceGroup", self.settings, resource_group_name=self.name())
        self.get(self.URL + "group/{}", self.name(), shape=self.settings)
        self.get(self.URL + "groups", shape=self.settings)
        stored = lambda v: [json.loads(x["value"]) for x in v.get("kvs", [])]
        self.grpc("meta_storagepb.MetaStorage/Get", stored, "controller", key="resource_group/controller")
        kept = lambda v: {x["key"]: self.settings(messages.to_json(self.decode(x["value"]))) for x in v.get("kvs", [])}
        self.grpc(
            "meta_storagepb.MetaStorage/Get",
            kept,
            "groups",
            key="resource_group/settings/",
            range_end="resource_group/settings0",
        )

    def decode(self, value):
        return messages.message_class("resource_manager.ResourceGroup").FromString(
            bytes.fromhex(value[4:]) if value.startswith("hex:") else value.encode()
        )

    def do_tokens(self):
        ask = {
            "client_unique_id": 1,
            "target_request_period_ms": 5000,
            "requests": [
                {
                    "resource_group_name": self.name(),
                    "ru_items": {"request_r_u": [{"value": self.pick(0, 10)}]},
                    "consumption_since_last_request": {"r_r_u": 1},
                }
            ],
        }
        self.p.compare(
            "AcquireTokenBuckets",
            "AcquireTokenBuckets " + json.dumps(ask),
            lambda side: (
                "ok",
                messages.to_json(next(self.p.nodes[side].stream(self.RPC + "AcquireTokenBuckets", [ask]))),
            ),
            True,
        )

    def do_controller(self):
        key, old, new = self.pick(
            ("ltb-max-wait-duration", "30s", "1m"),
            ("degraded-mode-wait-duration", "0s", "2s"),
            ("enable-controller-trace-log", "false", "true"),
            ("read-base-cost", 0.125, 0.5),
            ("nothing", 1, 2),
        )
        self.later("POST", self.URL + "controller", {key: old})
        self.http("POST", self.URL + "controller", body={key: self.mostly(new, "x", -1)}, tag=key)
        self.get(self.URL + "controller")


class Keyspaces(Area):
    RPC, URL = "keyspacepb.Keyspace/", "/pd/api/v2/keyspaces"

    def prepare(self):
        super().prepare()
        self.ids = []
        self.set("wait-region-split", False, "keyspace")

    def name(self):
        return self.mostly("k%d_%d" % (self.base, self.pick(1, 2)), "a b", "%d" % self.base * 4)

    def shape(self, value):
        return json.loads(
            json.dumps(value),
            object_hook=lambda d: {k: v for k, v in d.items() if k != "id" and v != {"region_bound_type": "txn"}},
        )

    def id(self, side, name):
        status, meta = self.p.nodes[side].http("GET", self.URL + "/" + quote(name))
        return status == 200 and json.loads(meta)["id"]

    def do_create(self):
        self.http(
            "POST",
            self.URL,
            body={"name": self.name(), "config": self.pick(None, {"a": "1"}, {"gc_life_time": "600"})},
            shape=self.shape,
        )

    def do_state(self):
        self.http(
            "PUT",
            self.URL + "/{}/state",
            quote(self.mostly(self.name(), "DEFAULT")),
            body={"state": self.mostly(self.pick("enabled", "disabled", "DISABLED", "archived", "tombstone"), "gone")},
            shape=self.shape,
        )

    def do_config(self):
        self.http(
            "PATCH",
            self.URL + "/{}/config",
            quote(self.name()),
            body={"config": {self.pick("a", "b"): self.pick("2", "", None)}},
            shape=self.shape,
        )

    def do_read(self):
        name = self.mostly(self.name(), "DEFAULT")
        self.get(self.URL + "/{}", quote(name), shape=self.shape)
        self.grpc(self.RPC + "LoadKeyspace", self.shape, name=name)
        self.get(self.URL + "/id/{}", self.pick(0, 99999), shape=self.shape)
        self.get(self.URL + "?limit=1&page_token={}", self.pick(0, "x"), shape=self.shape)
        self.grpc(self.RPC + "GetAllKeyspaces", self.shape, limit=1)
        self.get("config/region-label/rule/{}", "keyspaces%2F0", tag="keyspace")
        self.get("regions/keyspace/id/{}", self.pick(0, 99999))

    def do_safe_point(self):
        name, point = self.name(), self.r.randint(1, 900)
        method, fields = self.pick(
            ("GetGCSafePointV2", {}),
            ("UpdateGCSafePointV2", {"safe_point": point}),
            (
                "UpdateServiceSafePointV2",
                {"service_id": self.pick("br", "gc_worker"), "safe_point": point, "ttl": self.pick(0, (1 << 63) - 1)},
            ),
        )

        def ask(side):
            answer = self.p.nodes[side].call(method, keyspace_id=self.id(side, name), **fields)
            if "rpc" in answer:
                return answer["rpc"].partition(" ")[::2]
            return "ok", dict(answer, header=answer.get("header", {}).get("error"), ttl=0, service_id=0)

        if self.id(0, name) and self.id(1, name):
            self.p.compare(method, "%s %s %s" % (method, name, fields), ask, True)


class Storage(Area):
    RPC = "meta_storagepb.MetaStorage/"

    def prepare(self):
        super().prepare()
        self.root = "/test/%d/" % self.base
        self.since = [n.call(self.RPC + "Get", key="x")["header"]["revision"] + 1 for n in self.p.nodes]

    def key(self):
        return self.root + self.pick("a", "a/1", "b", "c")

    def end(self):
        return self.pick("", self.root + "b", self.root + "z")

    def place(self):
        return self.pick(
            "",
            "/global/config/",
            "/global/config/%d" % self.base,
            "/global/config/%d/" % self.base,
            self.root,
            "resource_group/controller",
        )

    def do_put(self):
        self.grpc(
            self.RPC + "Put",
            key=self.mostly(self.key(), ""),
            value=self.pick("", "v", "hex:00ff"),
            prev_kv=self.rarely(0.5),
            lease=self.mostly(0, 3600),
            shape=self.leases,
        )

    def leases(self, value):
        return json.loads(re.sub(r'"lease": \d+', '"lease": 1', json.dumps(value)))

    def do_get(self):
        self.grpc(
            self.RPC + "Get",
            self.leases,
            key=self.key(),
            range_end=self.end(),
            limit=self.pick(0, 1),
            revision=self.mostly(0, 1 << 40),
        )

    def do_delete(self):
        if MAJOR >= 8:
            self.grpc(self.RPC + "Delete", self.leases, key=self.key(), range_end=self.end(), prev_kv=self.rarely(0.5))

    def do_watch(self):
        key, end, previous = self.key(), self.end(), self.rarely(0.5)
        first = lambda v: self.leases(v.get("events", [])[:1])
        if self.p.nodes[0].call(self.RPC + "Get", key=key).get("kvs"):
            self.p.compare(
                "Watch",
                "Watch %s %s" % (key, end),
                lambda side: self.p.first(
                    side, self.RPC + "Watch", key=key, range_end=end, prev_kv=previous, start_revision=self.since[side]
                ),
                shape=first,
            )

    def do_store(self):
        item = lambda: {
            "name": self.pick("source_id", "enable_resource_metering", "a/b"),
            **self.pick({"value": "1"}, {"payload": "hex:00ff"}, {"kind": "DELETE"}),
        }
        place = self.place()
        if place.startswith("resource"):
            return
        self.grpc("StoreGlobalConfig", tag=re.sub(r"\d+", "N", place), config_path=place, changes=self.some(item, 2))

    def do_load(self):
        place = self.place()
        self.grpc(
            "LoadGlobalConfig",
            tag=re.sub(r"\d+", "N", place),
            config_path=place,
            names=self.pick([], ["source_id", "nothing"]),
        )

    def clean(self):
        self.grpc(self.RPC + "Delete", key="/global/", range_end="/global0")
