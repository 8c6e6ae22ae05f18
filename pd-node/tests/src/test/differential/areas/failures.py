"""What PD does when stores fail: the states of dr-auto-sync, and unsafe recovery."""

import copy
import time

from node import until

from areas.base import DEAD, DEFAULT_RULE, STORES, Area, stats
from areas.rules import Rules


class Sites(Area):
    """Zone z1 is the primary site, and z3 the other. In each step, one store stops or returns."""

    STEPS, WEIGHT, WAIT_SECONDS = 5, 0, 3

    def prepare(self):
        super().prepare()
        self.down, self.told, self.beat = set(), [{}, {}], self.new_region("", "", [1, 4, 3])
        self.beat["region"]["region_epoch"]["version"] += 1
        self.report(self.beat)
        rules = [
            dict(
                DEFAULT_RULE,
                id=zone,
                role=role,
                count=count,
                label_constraints=[{"key": "zone", "op": "in", "values": [zone]}],
            )
            for zone, role, count in (("z1", "voter", 2), ("z3", "follower", 1))
        ]
        self.http("POST", "config/placement-rule", body=[{"group_id": "pd", "rules": rules}])
        self.configure("dr-auto-sync")
        # A leader changes no state in its first minute.
        self.run_until(lambda: self.states() == ["sync", "sync"], 90)

    def configure(self, mode):
        sites = {
            "label-key": "zone",
            "primary": "z1",
            "dr": "z3",
            "wait-store-timeout": "%ds" % self.WAIT_SECONDS,
            "wait-recover-timeout": "0s",
        }
        self.http("POST", "config/replication-mode", body={"replication-mode": mode, "dr-auto-sync": sites})

    def clean(self):
        self.p.stores.update({store: stats(store) for store in self.down})
        self.p.keep_alive(True)
        self.http("POST", "config/replication-mode", body=self.p.config["replication-mode"])
        Rules.clean(self)

    def states(self):
        return [node.get("replication_mode/status")["dr-auto-sync"]["state"] for node in self.p.nodes]

    def heartbeats(self):
        """Each running store acknowledges the last state that it received."""
        for side, node in enumerate(self.p.nodes):
            for store, report in self.p.stores.items():
                known = {key: self.told[side].get(store, {}).get(key, 0) for key in ("state", "state_id")}
                answer = node.call("StoreHeartbeat", stats=report, dr_autosync_status=known)
                self.told[side][store] = answer.get("replication_status", {}).get("dr_auto_sync", {})
            status = {
                "state": "SIMPLE_MAJORITY" if 3 in self.down else "INTEGRITY_OVER_LABEL",
                "state_id": self.told[side][1].get("state_id", 0),
            }
            self.p.send(side, dict(self.beat, replication_status=status))

    def run_until(self, test, seconds):
        return until(lambda: self.heartbeats() or test(), seconds, 0.3)

    def do_toggle(self):
        store = self.pick(3, 3, 6, 4)
        self.down ^= {store}
        if store in self.down:
            del self.p.stores[store]
        else:
            self.p.stores[store] = stats(store)
        settled = time.time() + self.WAIT_SECONDS * (store in self.down) + 2.5
        self.run_until(lambda: time.time() > settled and len(set(self.states())) == 1, 20)
        states = self.states()
        self.p.compare(
            "dr-auto-sync",
            "the stores %s are down" % sorted(self.down),
            lambda side: ("ok", {"state": states[side], "available": self.told[side][1].get("available_stores")}),
            True,
        )


class Recovery(Area):
    """Two stores are lost. The others report their peers and carry out each server's plans."""

    STEPS, WEIGHT = 1, 0

    def prepare(self):
        self.LAYOUT = 4
        super().prepare()
        self.lost = [DEAD, self.base + 900]
        self.grpc("PutStore", store=self.store(self.lost[1]))
        until(lambda: self.p.keep_alive() or all(self.is_silent(node) for node in self.p.nodes), 30, 0.5)

    def is_silent(self, node):
        """Also waits for the state Serving, whose write in pd-server can undo a Tombstone."""
        store = node.get("store/%d" % self.lost[1])["store"]
        return store["state_name"] != "Up" and store.get("node_state") in (1, "Serving")

    def damaged_peers(self):
        """Moves none, one, two or all peers of each region to the lost stores. Returns the survivors' reports."""
        reports = {store: [] for store in STORES}
        for beat in self.regions:
            region, lost = copy.deepcopy(beat["region"]), self.pick(0, 1, 2, 2, 3)
            if lost == 3:
                continue
            for peer, store in zip(region["peers"], self.lost[:lost]):
                peer["store_id"] = store
            for peer in region["peers"][lost:]:
                raft = {"hard_state": {"term": 6, "commit": 20}, "last_index": 20 + peer["store_id"]}
                reports[peer["store_id"]].append(
                    {"raft_state": raft, "region_state": {"region": copy.deepcopy(region)}}
                )
        return reports

    @staticmethod
    def obey(reports, plan):
        """Returns the plan in words, without the ids and stores that each server chooses for a new region."""
        words, by_id = [], {report["region_state"]["region"]["id"]: report for report in reports}
        forced = plan.get("force_leader", {}).get("enter_force_leaders", [])
        for id, report in by_id.items():
            report["is_force_leader"] = id in forced or report.get("is_force_leader", False) and len(plan) > 1
        words += ["force a leader of %d" % id for id in forced]
        for demotion in plan.get("demotes", []):
            region, failed = (
                by_id[demotion["region_id"]]["region_state"]["region"],
                {peer["id"] for peer in demotion.get("failed_voters", [])},
            )
            for peer in region["peers"]:
                peer["role"] = "Learner" if peer["id"] in failed else "Voter"
            region["region_epoch"]["conf_ver"] += len(failed)
            words.append("demote %s" % sorted(failed))
        for region in plan.get("creates", []):
            reports.append(
                {
                    "raft_state": {"hard_state": {"term": 5, "commit": 5}, "last_index": 5},
                    "region_state": {"region": region},
                }
            )
            words.append("create [%s, %s)" % (region.get("start_key", ""), region.get("end_key", "")))
        for id in plan.get("tombstones", []):
            reports.remove(by_id[id])
            words.append("delete %d" % id)
        return words

    def recover(self, node, reports):
        """Returns the distinct commands, and whether the recovery finished."""
        words, steps = set(), {}

        def stage():
            return node.get("admin/unsafe/remove-failed-stores/show")[-1]["info"].lower()

        def heartbeats():
            for store in STORES:
                more = (
                    {"store_report": {"peer_reports": reports[store], "step": steps.pop(store)}}
                    if store in steps
                    else {}
                )
                plan = node.call("StoreHeartbeat", stats=stats(store), **more).get("recovery_plan")
                if plan is not None:
                    steps[store] = plan.get("step", 0)
                    words.update(self.obey(reports[store], plan))
            self.p.keep_alive()
            return "finished" in stage() or "failed:" in stage()

        until(heartbeats, 30, 0.05)
        return {"commands": sorted(words), "finished": "finished" in stage()}

    def do_recover(self):
        path = "admin/unsafe/remove-failed-stores"
        self.http("POST", path, body={"stores": self.pick([], [1], [98])}, tag="refused")
        reports, results = self.damaged_peers(), []
        self.p.beaten = time.time() + 120  # A heartbeat without a report would swallow a plan.
        for node in self.p.nodes:
            # pd-node also wants the stores without a record whose heartbeats it has refused.
            unregistered = [store["id"] for store in node.get("stores").get("unregistered_stores", [])]
            status, text = node.http("POST", path, {"stores": self.lost + unregistered, "timeout": 60})
            assert status == 200, text
            results.append(self.recover(node, copy.deepcopy(reports)))
        self.p.keep_alive(True)
        self.p.compare(
            "unsafe recovery", "the stores %s are lost" % self.lost, lambda side: ("ok", results[side]), True
        )
        assert results[0]["finished"], "the simulated stores do not get pd-server's recovery finished: %s" % results[0]
        for store in self.lost:
            self.get("store/{}", store, shape=lambda found: found["store"]["state_name"])
