"""Plays one recorded scenario with its player from the shared folder and writes the result as JSON.

Replay.java runs this script: play.py JOB_FILE. The shared players send the requests and compare the
responses. This script adds what a test suite on a busy machine needs:

- It waits until the server has applied a heartbeat. A heartbeat stream has no acknowledgements, so
  the next request could otherwise overtake the heartbeat.
- It waits for nodes to start or exit, and extends the timeouts of cases that expect no timeout.
- It replaces the fixed ports in the recordings with ports that are reserved for this scenario.
- It lets the test's JVM run most pdctl commands, which saves the start of a JVM for each.

The result maps each case id to its differences: an empty string if the case matches, and null if
the case reads a snapshot as a bbolt file and was not played.
"""
import importlib.util
import json
import os
import re
import select
import shlex
import socket
import subprocess
import sys
import time
from types import SimpleNamespace

sys.dont_write_bytecode = True

START_TIMEOUT = 120  # seconds for a cluster to elect a leader
APPLY_TIMEOUT = 30  # seconds for the server to apply a heartbeat
LISTEN_TIMEOUT = 15  # seconds for an added or restarted node to open a port
PATIENCE = 3  # factor for the timeouts in the recordings
CALL_TIMEOUT = 120  # seconds for a call or a command that is expected to end


def load_player(path):
    spec = importlib.util.spec_from_file_location("player", path)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def wait_until(condition, seconds):
    """Returns when the condition holds or the time is up. A later case reports what is wrong."""
    deadline = time.monotonic() + seconds
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.05)


def close_port(port):
    """Binds a port without listening: connections are refused, and no other test can take it."""
    holder = socket.socket()
    # An earlier scenario may have left connections on the port in TIME_WAIT.
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", port))
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 0)
    return holder


def accepts_connections(url):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", int(url.rpartition(":")[2]))) == 0


def copy_with_ports(job, fixed_ports, first_port):
    """Copies the scenario and renumbers the ports that match a pattern, keeping their order."""
    with open(job.scenario, encoding="utf-8") as file:
        text = file.read()
    pattern = re.compile(r"(?<=127\.0\.0\.1:)(?:%s)\b" % fixed_ports)
    ports = sorted(set(pattern.findall(text)))
    if first_port + len(ports) > job.port + job.ports:
        raise SystemExit("%s needs more than %d ports" % (job.scenario, job.ports))
    # The HTTP player takes the cluster size from the name of the folder.
    path = os.path.join(job.directory, *job.scenario.split(os.sep)[-2:])
    os.makedirs(os.path.dirname(path))
    with open(path, "w", encoding="utf-8") as file:
        file.write(pattern.sub(lambda port: str(first_port + ports.index(port.group())), text))
    return path


class PdctlRelay:
    """Sends pdctl commands to PdctlRelay.java, over this process's standard output and input."""

    def __init__(self):
        self.requests = os.fdopen(os.dup(1), "w", encoding="utf-8")
        self.responses = os.fdopen(os.dup(0), encoding="utf-8")
        # All other output belongs in the log, and no child may read a response.
        os.dup2(2, 1)
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)

    def run(self, arguments, environment, timeout):
        print(json.dumps({"arguments": arguments, "environment": environment}),
              file=self.requests, flush=True)
        if not select.select([self.responses], [], [], timeout)[0]:
            raise subprocess.TimeoutExpired(arguments, timeout)
        done = json.loads(self.responses.readline())
        return subprocess.CompletedProcess(
            arguments, done["exitCode"], done["out"].encode(), done["err"].encode())


def play_grpc(job, shared):
    region_reads = ("GetRegion", "GetPrevRegion", "GetRegionByID", "ScanRegions",
                    "BatchScanRegions", "GetOperator")

    class Client(shared.Client):
        def raw(self, method, values, node="leader", meta=None, timeout=CALL_TIMEOUT):
            return super().raw(method, values, node, meta, timeout)

    class World(shared.World):
        def must(self, method, values):
            response = super().must(method, values)
            if method == "AllocID":
                # The player has used up the reserved ids. One more id makes the server reserve
                # the next window before a scheduler needs an id for a new peer.
                super().must(method, {"count": 1})
            return response

    class Player(shared.Player):
        def do_call(self, case):
            # Only reads of state that heartbeats change are repeated. Every other read must see
            # the preceding write at once.
            if case["call"] in region_reads and case["id"] not in job.deviations:
                case.setdefault("within", APPLY_TIMEOUT / PATIENCE)
            return super().do_call(case)

        def do_do(self, case):
            difference = super().do_do(case)
            if self.world and case["do"] in ("world", "region", "split", "command"):
                regions = list(self.world.regions.values())
                wait_until(lambda: all(map(self.is_applied, regions)), APPLY_TIMEOUT)
            return difference

        def is_applied(self, region):
            known = self.client.raw("GetRegionByID", {"region_id": region.id})
            epoch = known.region.region_epoch
            return ((epoch.conf_ver, epoch.version) == (region.conf_ver, region.version)
                    and known.leader.store_id == region.leader
                    and {peer.store_id for peer in known.pending_peers} == region.pending
                    and {down.peer.store_id for down in known.down_peers}
                    == set(region.down) & set(region.peers))

    shared.Client = Client
    shared.World = World
    options = SimpleNamespace(
        pd=job.running, server=shlex.join(job.server) + " {flags}", record=False, verbose=True,
        patience=PATIENCE, start_timeout=START_TIMEOUT, log=os.path.join(job.directory, "pd.log"))
    wire = shared.Wire(os.path.join(os.path.dirname(job.player), ".."))
    player = Player(options, wire, job.scenario, job.port).run()
    results = {case["id"]: "" for case in player.cases if shared.counts(case)}
    results.update(player.failures)
    if player.lost and not player.failures:
        raise SystemExit("the scenario did not finish: " + player.lost)
    return results


def play_http(job, shared):
    class Seeder(shared.Seeder):
        def call(self, method, values, node="pd1", timeout=CALL_TIMEOUT):
            return super().call(method, values, node, timeout)

        def must_http(self, method, path, body=None):
            if method == "DELETE":
                # The store must hold its regions before it is deleted.
                wait_until(self.has_all_regions, APPLY_TIMEOUT)
            super().must_http(method, path, body)

        def has_all_regions(self):
            return len(self.call("ScanRegions", {}).regions) == len(self.regions)

        def seed(self):
            super().seed()
            wait_until(self.schedulers_run, APPLY_TIMEOUT)

        def _keep_alive(self):
            # A store heartbeat advances unsafe recovery, and the recording saw none during it.
            if scenario.name != "unsafe-write":
                super()._keep_alive()

        def schedulers_run(self):
            return "scheduler" in self.servers.http("pd1", "GET", "/pd/api/v1/schedulers")[2]

    def run_pdctl(command, **options):
        # The commands for rules use files in the working directory, which only a process has.
        if "placement-rules" in command or "input" in options:
            return subprocess.run(command, **options)
        return job.relay.run(command[len(job.client):], options["env"], options["timeout"])

    shared.Seeder = Seeder
    shared.subprocess = SimpleNamespace(**dict(vars(subprocess), run=run_pdctl))
    closed_port = job.port + job.ports - 1
    scenario = shared.Scenario(copy_with_ports(job, "31999", closed_port))
    for case in scenario.cases:
        case.wanted = case.can_run(job.set)
    scenario.cases = [case for case in scenario.cases if case.wanted or scenario.in_order]
    if not any(case.wanted for case in scenario.cases):
        return {}
    options = SimpleNamespace(
        pd=job.running, server=shlex.join(job.server), mode=job.set, ctl=job.client, jobs=1, allowed=[],
        any_layout=False, keep=True, start_timeout=START_TIMEOUT, wire=shared.load_wire())
    with close_port(closed_port):
        results, setup_errors = shared.Player(options, shared.Ports(job.port), [scenario]).run()
    for error, _ in setup_errors:
        print("while the cluster was set up or kept alive:", error)
    for result in results:
        for part, cause in result.differences:
            if part == "servers":
                raise SystemExit("the cluster did not start: " + cause)
    return {result.case.id: "\n".join(
        [result.case.title] + [text for _, text in result.differences[:10]])
        if result.differences else "" for result in results}


def expects_timeout(case):
    return re.search('deadline|timed out|"timeout"|unhealthy', json.dumps(case.get("expect", {})))


def play_etcd(job, shared):
    class Runner(shared.Runner):
        def __init__(self, options, cluster):
            cluster.dead = "http://127.0.0.1:%d" % closed_port
            super().__init__(options, cluster)
            self.has_removed = False

        def run(self, case):
            if "until" in case:
                case["within"] = PATIENCE * case.get("within", 20)
            # The other kinds of case may use their timeout to check that nothing happens.
            if case.get("do", "ctl") in ("ctl", "http") and not expects_timeout(case):
                case.setdefault("timeout", CALL_TIMEOUT)
            try:
                actual = super().run(case)
            except Exception as error:
                results[case["id"]] = "%s: %s" % (type(error).__name__, error)
                raise
            self.has_removed = case.get("argv", [])[:2] == ["member", "remove"]
            # etcdctl pads a cluster id that has a leading zero; the recorded id has none.
            if "stdout" in actual:
                actual["stdout"] = re.sub(r"cluster +<CLUSTER>", "cluster <CLUSTER>",
                                          actual["stdout"])
            results[case["id"]] = "\n".join(shared.differences(case.get("expect", {}), actual))
            return actual

        def env(self, case):
            variables = super().env(case)
            if not expects_timeout(case):
                for name in ("dial", "command"):
                    # etcdctl rejects a variable if the corresponding flag is given too.
                    if not any(word.startswith("--%s-timeout" % name) for word in case["argv"]):
                        variables.setdefault("ETCDCTL_%s_TIMEOUT" % name.upper(), "20s")
            return variables

        def do_start(self, case):
            # A command that prints nothing, such as a watch, gets a fixed time to connect.
            ready = case.get("ready", {"ms": 800})
            if "ms" in ready:
                case = dict(case, ready={"ms": PATIENCE * ready["ms"]})
            return super().do_start(case)

        def do_finish(self, case):
            command = self.bg[case["bg"]].p.args
            actual = super().do_finish(case)
            # make-mirror prints its count of copied changes every 30 s. The recording ended sooner.
            if "make-mirror" in command:
                actual["stdout"] = re.sub(r"(?m)^\d+\n", "", actual["stdout"])
            return actual

        def do_boot(self, case):
            if case["expect"]["ended"]:
                return super().do_boot(dict(case, within=START_TIMEOUT))
            actual = super().do_boot(case)
            if case.get("stay") and not actual["ended"]:
                self.await_listening(case["node"])
                if any(flag.startswith("--proxy") for flag in case.get("flags", [])):
                    # A proxy responds with 503 until it has fetched the member list.
                    probe = {"url": self.c.client[case["node"]] + "/version"}
                    wait_until(lambda: self.do_http(probe)["status"] == 200, START_TIMEOUT)
            return actual

        def do_node(self, case):
            actual = super().do_node(case)
            if case["op"] in ("restart", "join"):
                self.await_listening(case["node"])
            return actual

        def do_sleep(self, case):
            # After a removal, the pause gives the member time to exit. It forwards calls until then.
            if self.has_removed:
                wait_until(lambda: any(node.poll() is not None for node in self.c.proc.values()),
                           LISTEN_TIMEOUT)
            return super().do_sleep(case)

        def await_listening(self, node):
            urls = (self.c.client[node], self.c.peer[node])
            wait_until(lambda: any(map(accepts_connections, urls)), LISTEN_TIMEOUT)

    shared.Runner = Runner
    results = {}
    # The five members use the first 42 ports.
    closed_port = job.port + 42
    scenario = copy_with_ports(job, r"32[79]\d\d", closed_port + 1)
    options = SimpleNamespace(
        server=None if job.running else shlex.join(job.server), endpoints=job.running, reset=None,
        etcdctl=job.client[0], port_base=job.port, area=[],
        workdir=job.directory, start_timeout=START_TIMEOUT, skip_tag=["bbolt"], record=None,
        keep=True, verbose=True, quiet=False)
    with close_port(closed_port):
        shared.replay(scenario, options, {"ok": 0, "bad": 0, "skipped": 0, "cases": []})
    for case in shared.load(scenario)[1]:
        if "bbolt" in case.get("tags", []):
            results[case["id"]] = None
    return results


def main():
    with open(sys.argv[1], encoding="utf-8") as file:
        job = SimpleNamespace(relay=PdctlRelay(), **json.load(file))
    play = {"grpc": play_grpc, "http": play_http, "ctl": play_http, "etcd": play_etcd}[job.set]
    results = play(job, load_player(job.player))
    with open(os.path.join(job.directory, "result.json"), "w", encoding="utf-8") as file:
        json.dump(results, file, indent=1)


if __name__ == "__main__":
    main()
