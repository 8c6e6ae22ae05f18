"""The two servers: sends a call to both, and compares the normalised responses. Side 0 is pd-server, side 1 is pd-node."""

import json
import queue
import re
import threading
import time

import grpc

import messages
import node
from node import until

VOLATILE = {
    "cluster_id",
    "last_heartbeat",
    "last_heartbeat_ts",
    "uptime",
    "created_at",
    "state_changed_at",
    "revision",
    "create_revision",
    "mod_revision",
    "paused_at",
    "resume_at",
    "last_update",
    "start_at",
    "create_timestamp",
    "stack",
}
MISSING = "(absent)"


class Diverged(Exception):
    """The servers now hold different states, so the rest of the episode would show nothing new."""


def plain(value):
    """Without times, revisions and rounding errors."""
    if isinstance(value, dict):
        return {k: True if k in VOLATILE else plain(v) for k, v in value.items()}
    if isinstance(value, list):
        return [plain(v) for v in value]
    return float("%.6g" % value) if isinstance(value, float) and value % 1 else value


def unordered(value):
    """For the lists that pd-server takes from a Go map."""
    if isinstance(value, dict):
        return {k: unordered(v) if isinstance(v, list) else v for k, v in value.items()}
    name = lambda v: str(v.get("store", v).get("id") or sorted(v.items())) if isinstance(v, dict) else str(v)
    return sorted(value, key=name) if isinstance(value, list) else value


def differences(a, b, path=""):
    if isinstance(a, dict) and isinstance(b, dict):
        for k in sorted({*a, *b}):
            yield from differences(a.get(k, MISSING), b.get(k, MISSING), path + "." + re.sub(r"^\d+$", "N", k))
    elif isinstance(a, list) and isinstance(b, list) and len(a) == len(b):
        for x, y in zip(a, b):
            yield from differences(x, y, path + "[]")
    elif a != b or isinstance(a, bool) != isinstance(b, bool):
        yield path, a, b


def sketch(value):
    """What is left of a value in a signature."""
    if isinstance(value, (list, dict)) and value:
        return "[...]" if isinstance(value, list) else "{...}"
    text = value if isinstance(value, str) and value.isprintable() and value else json.dumps(value)
    return re.sub(
        r"\{.*",
        "{...}",
        re.sub(r"(hex:)?\b[0-9A-Fa-f]{8,}\b|(?<![A-Za-z\d])(?!0\b)\d[\d.]*", "N", " ".join(text.split())),
    )[:110]


def outcome(status, body):
    """The status, and the message of a refusal."""
    return "%s %s" % (status, "" if status == "ok" else body.get("msg", body) if isinstance(body, dict) else body)


class Pair:
    def __init__(self, seed, members, accepted):
        self.accepted, self.calls, self.quiet, self.found, self.trace, self.ids, self.streams = (
            accepted,
            0,
            True,
            {},
            [],
            10**6,
            {},
        )
        self.members = [node.cluster(node.PD_SERVER, 0, members), node.cluster(node.PD_NODE, members, members)]
        self.said, self.stores, self.beaten = [queue.Queue(), queue.Queue()], {}, 0
        self.tiflash, self.after, self.old = seed % 2 and 7, "", set()
        self.start()
        for leader in self.nodes:
            leader.bootstrap()
        assert until(lambda: all(len(n.get("schedulers")) > 2 for n in self.nodes), 60), "no schedulers"
        # 7.5 does not start this scheduler by default.
        self.nodes[0].http("POST", "schedulers", {"name": "evict-slow-store-scheduler"})
        self.config = self.nodes[0].get("config")

    def start(self):
        for member in sum(self.members, []):
            member.start()
        self.find_leaders()

    def find_leaders(self):
        """gRPC calls go to the leaders in self.nodes, and HTTP requests through a follower if there is one."""

        def found():
            self.nodes = [next(member for member in side if member.tso(1)) for side in self.members]
            return True

        assert until(found, 120), "a cluster has no leader"
        self.entries = [
            next((m for m in side if m is not leader), leader) for side, leader in zip(self.members, self.nodes)
        ]
        for outbox in list(self.streams.values()):
            outbox.put(None)
        self.streams = {}

    def change_leaders(self):
        """Transfers both leaderships to the next member."""
        for side, old in zip(self.members, self.nodes):
            new = side[(side.index(old) + 1) % len(side)]
            assert until(lambda: old.http("POST", "leader/transfer/" + new.name)[0] == 200 or new.tso(1), 60, 1), (
                "no transfer"
            )
            assert until(lambda: new.tso(1) and all(m.get("leader")["name"] == new.name for m in side), 60), (
                "no new leader"
            )
        self.find_leaders()

    def stop(self):
        for member in sum(self.members, []):
            member.stop()

    def fresh(self):
        self.ids += 1
        return self.ids

    def begin(self, episode):
        """Sets the scene. What differs already is reported, but is not blamed on later calls."""
        self.quiet, self.episode, self.trace = True, episode, []
        episode.prepare()
        self.quiet, self.after, self.old = False, "", set()
        episode.state()
        self.old = set(self.found)
        self.note_step(0)

    def note_step(self, number):
        for found in self.found.values():
            found.setdefault("step", number)

    def compare(self, name, text, ask, write=False, shape=None):
        """ask(side) returns (outcome, value). A read is repeated before it counts as different, because both servers apply some changes late."""
        self.keep_alive()
        self.calls += not self.quiet
        for pause in (0.02, 0.1, 0.4, 0):
            (x, a), (y, b) = answers = [ask(0), ask(1)]
            if self.quiet:
                return x == "ok", a
            if x != y:
                found = [("outcome", outcome(x, a), outcome(y, b))]
            elif x != "ok":
                found = list(differences(a, b, "message"))
            else:
                found = list(differences(*[plain(shape(v) if shape else v) for _, v in answers]))
            named = {
                "%s %s: %s / %s"
                % (
                    name,
                    path or ".",
                    sketch(p).strip(),
                    sketch(q).strip() + " (less)" * (type(p) == type(q) == int and q < p),
                ): (p, q)
                for path, p, q in found
            }
            if self.after:
                named = {self.after + s: v for s, v in named.items() if s not in self.old}
            if write or x != "ok" != y or all(self.accepted(s) or s in self.found for s in named):
                break
            time.sleep(pause)
        if write:
            self.trace.append(text)
        self.old.update(s[len(self.after) :] for s in named if self.after)  # so that later calls are not blamed
        for side, n in enumerate(self.nodes):
            assert n.alive(), "side %d ended after %s\n%s" % (side, self.trace[-3:], n.log.read_text()[-1500:])
        for signature, values in named.items():
            self.found.setdefault(
                signature, {"calls": self.trace + [text] * (not write), "values": [json.dumps(v) for v in values]}
            )
        if write and (x == "ok") != (y == "ok") or self.after and any(self.accepted(s) != "b" for s in named):
            self.after = ""
            raise Diverged
        if write:
            self.check_state(name)
        return x == "ok", a

    def check_state(self, cause):
        if not self.quiet:
            self.after = "after %s: " % cause
            self.episode.state()
            self.after = ""

    def http(self, method, path, *args, body=None, tag="", shape=None):
        """The path has {} for each argument; the signature keeps it that way, and adds the tag."""
        url = path.format(*args)

        def ask(side):
            status, text = self.entries[side].http(method, url, body)
            try:
                value = json.loads(text)
            except ValueError:
                value = text
            return "ok" if status == 200 else "HTTP%d" % status, value

        name = "%s %s%s" % (method, path, tag and " <%s>" % tag)
        return self.compare(
            name, "%s %s %s" % (method, url, "" if body is None else json.dumps(body)), ask, method != "GET", shape
        )

    def get(self, path, *args, **more):
        return self.http("GET", path, *args, **more)

    def grpc(self, method, shape=None, tag="", **fields):
        name = method.split("/")[-1]

        def ask(side):
            answer = self.nodes[side].call(method, **fields)
            error = answer.pop("header", {}).get("error") or answer.get("error")
            if "rpc" in answer:
                return answer["rpc"].partition(" ")[::2]
            return ("header-" + error.get("type", "OK"), error.get("message", "")) if error else ("ok", answer)

        return self.compare(
            name + (tag and " <%s>" % tag),
            name + " " + json.dumps(fields),
            ask,
            not re.match("Get|Load|List|Is|.*Scan", name),
            shape,
        )

    def keep_alive(self, now=False):
        if now or time.time() > self.beaten + 5:
            self.beaten = time.time()
            for n in self.nodes:
                for stats in self.stores.values():
                    n.call("StoreHeartbeat", stats=stats)

    def send(self, side, beat):
        """A region heartbeat, on the stream of its leader's store. What the server says arrives in self.said."""
        key = side, beat["leader"]["store_id"]
        if key not in self.streams:
            outbox = self.streams[key] = queue.Queue()

            def listen():
                try:
                    for answer in self.nodes[side].stream("RegionHeartbeat", iter(outbox.get, None), None):
                        self.said[side].put(messages.to_json(answer))
                except grpc.RpcError:
                    if self.streams.get(key) is outbox:
                        del self.streams[key]

            threading.Thread(target=listen, daemon=True).start()
        self.streams[key].put(json.loads(json.dumps(beat)))

    def hear(self, side, seconds, wanted):
        end = time.time() + seconds
        try:
            while not wanted(answer := self.said[side].get(timeout=max(0, end - time.time()))):
                pass
            return answer
        except queue.Empty:
            return None

    def first(self, side, method, seconds=3, **fields):
        """The first message of a server's stream."""
        path, make, codec = self.nodes[side].stub(method)
        call = self.nodes[side].ch.unary_stream(path, **codec)(make(fields), timeout=seconds)
        try:
            return "ok", messages.to_json(next(call))
        except grpc.RpcError as e:
            return e.code().name, ""
        finally:
            call.cancel()
