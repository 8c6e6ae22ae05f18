"""Placement rules and region label rules."""

import json
from urllib.parse import quote

from pair import unordered

from areas.base import DEFAULT_RULE, KEYS, Area


def allows(rule, store):
    """Whether a store meets a rule's constraints. A store with an engine serves only rules that name that label."""
    labels = {x["key"]: x["value"] for x in store.get("labels") or []}
    tests = rule.get("label_constraints") or []
    for test in tests:
        value = labels.get(test["key"])
        found = value in (test.get("values") or []) if test["op"] in ("in", "notIn") else bool(value)
        if found != (test["op"] in ("in", "exists")):
            return False
    return "engine" not in labels or any(test["key"] == "engine" for test in tests)


def is_valid(node, region, detail):
    """Whether a matching lists each peer once, keeps to counts and constraints, and names the peers with other roles."""
    ids = lambda peers: sorted(peer["id"] for peer in peers or [])
    learners = {peer["id"] for peer in region["peers"] if peer.get("role") == 1}
    role = lambda peer: "learner" if peer in learners else "leader" if peer == region["leader"].get("id") else "follower"
    listed = ids(detail["orphan-peers"])
    for fit in detail["rule-fits"] or []:
        rule, peers = fit["rule"], fit["peers"] or []
        right = ("leader", "follower") if rule["role"] == "voter" else (rule["role"],)
        if (
            len(peers) > rule["count"]
            or not all(allows(rule, node.get("store/%d" % peer["store_id"])["store"]) for peer in peers)
            or ids(fit["peers-different-role"]) != [peer for peer in ids(peers) if role(peer) not in right]
        ):
            return False
        listed += ids(peers)
    return sorted(listed) == ids(region["peers"])


def merit(node, region_id):
    """Rates a server's matching by served voters, served learners, right roles and the leader's rule; () if it has no valid one."""
    status, text = node.http("GET", "config/rules/region/%d/detail" % region_id)
    if status != 200:
        return ()
    detail, region = json.loads(text), node.get("region/id/%d" % region_id)
    if not is_valid(node, region, detail):
        return ()
    fits = detail["rule-fits"] or []
    roles = {peer["id"]: fit["rule"]["role"] for fit in fits for peer in fit["peers"] or []}
    learners = [*roles.values()].count("learner")
    leads = roles.get(region["leader"].get("id"))
    wrong = sum(len(fit["peers-different-role"] or []) for fit in fits)
    return len(roles) - learners, learners, -wrong, leads == "leader", leads not in ("follower", "learner")


class Rules(Area):
    LAYOUT, WEIGHT = 3, 2

    def state(self):
        self.get("config/placement-rule")
        self.get("config/replicate")

    def clean(self):
        self.http("POST", "config", body={"enable-placement-rules": "true"})
        for count in 2, 3:  # the rule and the settings must agree before either can change
            for side, n in enumerate(self.p.nodes):
                now = n.get("config/replicate")
                rule = dict(
                    DEFAULT_RULE,
                    count=now["max-replicas"],
                    isolation_level=now["isolation-level"],
                    location_labels=now["location-labels"].replace(",", " ").split(),
                )
                n.http("POST", "config/placement-rule", [{"group_id": "pd", "rules": [rule]}])
                n.http("POST", "config/replicate", dict(self.p.config["replication"], **{"max-replicas": count}))
        Area.clean(self)

    def group(self):
        return self.pick("pd", "tiflash", "TiDB_DDL_43", "TiDB_DDL_47")

    def name(self):
        return self.pick("default", "a", "table-43-r")

    def rule(self, group=None):
        a, b = self.span()
        rule = {
            "group_id": group or self.group(),
            "id": self.mostly(self.name(), ""),
            "start_key": self.mostly(a, "zz", "74"),
            "end_key": b,
            "role": self.mostly(self.pick("voter", "voter", "follower", "learner", "leader"), "Voter", ""),
            "count": self.mostly(self.pick(1, 1, 2, 3), 0, -1, 9),
        }
        test = lambda: self.mostly(
            self.pick(
                ("zone", "in", ["z1"]),
                ("zone", "notIn", ["z2", "z3"]),
                ("engine", "in", ["tiflash"]),
                ("engine", "notIn", ["tiflash"]),
                ("host", "exists", None),
                ("disk", "notExists", []),
            ),
            ("zone", "in", ["nowhere"]),
            ("zone", "is", ["z1"]),
            ("zone", "in", []),
        )
        for k, v in {
            "index": self.pick(1, 40),
            "override": True,
            "location_labels": self.pick(["zone", "host"], ["host"], []),
            "isolation_level": self.pick("zone", "rack"),
            "label_constraints": [dict(zip(("key", "op", "values"), t)) for t in self.some(test, 2)],
        }.items():
            if self.rarely(0.3):
                rule[k] = v
        return rule

    def bundle(self, g):
        return {
            "group_id": g,
            "group_index": self.pick(0, 40, 120),
            "group_override": self.rarely(0.4),
            "rules": self.pick(None, [], *[[*{x["id"]: x for x in self.some(lambda: self.rule(g), 2)}.values()]] * 4),
        }

    def do_rule(self):
        self.http("POST", "config/rule", body=self.rule())

    def do_default(self):
        self.http(
            "POST",
            "config/rule",
            body=dict(DEFAULT_RULE, count=self.pick(1, 3, 5), location_labels=self.pick([], ["zone"])),
            tag="default",
        )

    def do_rules(self):
        self.http("POST", "config/rules", body=self.some(self.rule, 2))

    def do_batch(self):
        one = lambda: self.pick(
            dict(self.rule(), action="add"),
            {
                "action": "del",
                "group_id": self.group(),
                "id": self.pick("a", "table-"),
                "delete_by_id_prefix": self.rarely(0.5),
            },
        )
        self.http("POST", "config/rules/batch", body=self.some(one))

    def do_delete(self):
        self.http(
            "DELETE",
            self.pick("config/rule/{}/{}", "config/rule_group/{}", "config/placement-rule/{}"),
            self.group(),
            self.name(),
        )

    def do_delete_many(self):
        self.http("DELETE", "config/placement-rule/{}?regexp", quote(self.pick("TiDB_DDL_.*", "^ti", "4[37]$", "(")))

    def do_group(self):
        self.http(
            "POST",
            "config/rule_group",
            body={"id": self.group(), "index": self.pick(0, 1, 120), "override": self.rarely(0.3)},
        )

    def do_bundle(self):
        g = self.group()
        self.http("POST", "config/placement-rule/{}", self.mostly(g, "other"), body=self.bundle(g))

    def do_bundles(self):
        self.http(
            "POST",
            "config/placement-rule" + self.pick("", *["?partial=true"] * 3),
            body=[self.bundle(g) for g in sorted({*self.some(self.group, 2)})],
        )

    def do_setting(self):
        self.set(
            *self.pick(
                ("max-replicas", self.pick(1, 5)),
                ("location-labels", self.pick("zone,host", "host", "")),
                ("isolation-level", self.pick("zone", "")),
                ("enable-placement-rules", self.pick("true", "true", "false")),
            ),
            "replication",
        )

    def do_read(self):
        for path in "rule_groups", "rules/group/{}", "rule/{}/{}", "rule_group/{}", "placement-rule/{}":
            self.get("config/" + path, self.group(), self.name())
        self.get("config/rules", shape=lambda v: sorted(v, key=lambda x: (x["group_id"], x["id"])))
        self.get("config/rules/key/{}", self.pick(*KEYS))
        self.get("config/rules/region/{}", self.region_id())
        self.compare_matchings(self.region_id())
        self.get("regions/replicated?startKey={}&endKey={}", *self.span())

    def compare_matchings(self, region):
        """The matchings of peers to rules may differ only if both are valid and pd-node's is better."""
        theirs, ours = (merit(n, region) for n in self.p.nodes)
        self.get("config/rules/region/{}/detail", region, tag="better" if theirs and ours > theirs else "")


class Labels(Area):
    LAYOUT, ANCHOR, NAMES = 5, True, ("schema/shop/orders", "schema/shop/orders/p 1", "schema/büro/a+b%", "import-1")

    def state(self):
        self.get(
            "config/region-label/rules",
            shape=lambda v: unordered([x for x in v if not x["id"].startswith("keyspaces/")]),
        )

    def clean(self):
        for name in self.NAMES:
            self.http("DELETE", "config/region-label/rule/{}", quote(name, ""))

    def rule(self):
        label = lambda: {
            "key": self.mostly(self.pick("schedule", "merge_option", "db"), ""),
            "value": self.mostly(self.pick("deny", "allow"), ""),
            **self.mostly({}, {"ttl": "1h"}, {"ttl": "soon"}),
        }
        ranges = [dict(zip(("start_key", "end_key"), self.span())) for _ in range(self.pick(1, 1, 2))]
        return {
            "id": self.mostly(self.pick(*self.NAMES), ""),
            "index": self.p.fresh() - self.base,
            "labels": self.mostly([*{x["key"]: x for x in self.some(label, 2)}.values()], []),
            "rule_type": self.mostly("key-range", "range"),
            "data": self.mostly(ranges, [], None, [{"start_key": "zz", "end_key": ""}]),
        }

    def do_set(self):
        self.http("POST", "config/region-label/rule", body=self.rule())

    def do_patch(self):
        self.http(
            "PATCH",
            "config/region-label/rules",
            body={
                "sets": self.pick(None, [], self.some(self.rule, 2)),
                "deletes": self.r.sample(self.NAMES, self.pick(0, 1, 2)),
            },
        )

    def do_delete(self):
        self.http("DELETE", "config/region-label/rule/{}", quote(self.pick(*self.NAMES), ""))

    def do_read(self):
        self.get("config/region-label/rule/{}", quote(self.pick(*self.NAMES), ""))
        self.get("config/region-label/rules/ids", body=self.r.sample(self.NAMES, self.pick(0, 1, 3)))
        self.get("region/id/{}/labels", self.region_id(), shape=unordered)
        self.get("region/id/{}/label/{}", self.region_id(), self.pick("schedule", "db"))
