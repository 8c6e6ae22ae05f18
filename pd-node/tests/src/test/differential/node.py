"""A pd-server or pd-node process on loopback, with its gRPC and HTTP clients."""

import atexit
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request

import grpc

import messages

PD_SERVER = os.environ.get("PD_SERVER")
PD_NODE = os.environ.get("PD_NODE", str(messages.ROOT / "scripts" / "pd-node"))
if not PD_SERVER:
    sys.exit("set PD_SERVER to the path of pd-server")
PORT = int(os.environ.get("PORT", 16100))
# The stores report the first version of pd-server's series.
VERSION = re.search(r"v(\d+\.\d+)\.", subprocess.check_output([PD_SERVER, "--version"], text=True))[1] + ".0"
MAJOR = int(VERSION.split(".")[0])
OPEN = urllib.request.build_opener(urllib.request.ProxyHandler({})).open
CHANNEL = [
    ("grpc.max_receive_message_length", -1),
    ("grpc.enable_http_proxy", 0),
    ("grpc.use_local_subchannel_pool", 1),
    ("grpc.initial_reconnect_backoff_ms", 100),
    ("grpc.max_reconnect_backoff_ms", 200),
]
DATA = pathlib.Path(tempfile.mkdtemp(prefix="differential"))
PROCESSES = []


@atexit.register
def clean_up():
    for process in PROCESSES:
        process.kill()
        process.wait()
    shutil.rmtree(DATA, True)


signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))


def until(test, seconds, pause=0.2):
    """Returns whether the test passes in time. An exception counts as not yet."""
    end = time.time() + seconds
    while time.time() < end:
        try:
            if test():
                return True
        except Exception:
            pass
        time.sleep(pause)
    return False


def cluster(program, first, size):
    """Returns the members of a new cluster, on the ports of the numbers from first."""
    members = [Node(program, "pd%d" % i, PORT + 2 * (first + i)) for i in range(size)]
    for member in members:
        shutil.rmtree(member.directory, True)
        member.initial_cluster = ",".join("%s=%s" % (other.name, other.peer_url) for other in members)
    return members


class Node:
    def __init__(self, program, name, port):
        self.program, self.name, self.cluster_id = program, name, 0
        self.addr, self.peer_url = "127.0.0.1:%d" % port, "http://127.0.0.1:%d" % (port + 1)
        self.directory, self.log = DATA / str(port), DATA / ("%d.log" % port)

    def start(self):
        flags = [
            "--name",
            self.name,
            "--data-dir",
            self.directory,
            "--client-urls",
            "http://" + self.addr,
            "--peer-urls",
            self.peer_url,
            "--initial-cluster",
            self.initial_cluster,
        ]
        environment = dict(os.environ, PD_NODE_JAVA_OPTS="-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1")
        with self.log.open("a") as log:
            self.process = subprocess.Popen(
                [self.program, *flags], env=environment, stdout=log, stderr=subprocess.STDOUT
            )
        PROCESSES.append(self.process)
        self.ch = grpc.insecure_channel(self.addr, CHANNEL)

    def alive(self):
        return self.process.poll() is None

    def stop(self):
        self.process.terminate()
        try:
            self.process.wait(20)
        except subprocess.TimeoutExpired:
            self.process.kill()
            self.process.wait()
        self.ch.close()

    def stub(self, name):
        """Returns a method's path, a function that builds its requests, and its codecs."""
        path, request, response = messages.method(name)

        def make(fields):
            if "header" in request.DESCRIPTOR.fields_by_name:
                fields = {"header": {"cluster_id": self.cluster_id}, **fields}
            return messages.from_json(request, fields)

        return (
            path,
            make,
            {"request_serializer": request.SerializeToString, "response_deserializer": response.FromString},
        )

    def call(self, method, timeout=30, **fields):
        """Repeats a call for up to 30 s while a leader on a busy machine says that it is none."""
        path, make, codec = self.stub(method)
        for _ in range(100 if timeout >= 30 else 1):
            try:
                return messages.to_json(self.ch.unary_unary(path, **codec)(make(fields), timeout=timeout))
            except grpc.RpcError as error:
                answer = {"rpc": "%s %s" % (error.code().name, error.details())}
            if "not leader" not in answer["rpc"]:
                break
            time.sleep(0.3)
        return answer

    def stream(self, method, items, timeout=5):
        path, make, codec = self.stub(method)
        return self.ch.stream_stream(path, **codec)((make(fields) for fields in items), timeout=timeout)

    def tso(self, timeout=5):
        """Returns a timestamp, or None."""
        try:
            self.cluster_id = self.cluster_id or self.call("GetMembers", 5)["header"]["cluster_id"]
            timestamp = next(self.stream("Tso", [{"count": 1}], timeout)).timestamp
        except (grpc.RpcError, KeyError, StopIteration):
            return None
        return timestamp.physical << 18 | timestamp.logical

    def http(self, method, path, body=None):
        """Returns the status and the body. Names a caller, as PD's HTTP client does in TiDB and BR."""
        url = "http://" + self.addr + (path if path.startswith("/") else "/pd/api/v1/" + path)
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(
            url, data, {"Content-Type": "application/json", "X-Caller-ID": "differential"}, method=method
        )
        try:
            response = OPEN(request, timeout=30)
        except urllib.error.HTTPError as error:
            response = error
        except OSError as error:
            return 0, "no response (%s)" % type(error).__name__
        return response.status, response.read().decode(errors="replace").strip()

    def get(self, path):
        status, text = self.http("GET", path)
        try:
            return json.loads(text)
        except ValueError:
            log = self.log.read_text()[-1500:]
            raise AssertionError("%s responded to %s with %d %s\n%s" % (self.program, path, status, text, log))

    def bootstrap(self):
        """Creates store 1, and region 100 with all keys."""
        store, peer = {"id": 1, "address": "mock://store-1", "version": VERSION}, {"id": 1001, "store_id": 1}
        region = {"id": 100, "region_epoch": {"conf_ver": 1, "version": 1}, "peers": [peer]}
        self.call("Bootstrap", store=store, region=region)
        assert until(lambda: "error" not in self.call("PutStore", store=store)["header"], 30), "the store was refused"
        self.call("StoreHeartbeat", stats={"store_id": 1, "capacity": 1 << 40, "available": 1 << 39})

        def heartbeats():
            yield {
                "region": dict(region, region_epoch={"conf_ver": 5, "version": 2}),
                "leader": peer,
                "term": 6,
                "approximate_size": 96 << 20,
            }
            time.sleep(0.5)

        try:
            list(self.stream("RegionHeartbeat", heartbeats(), 60))
        except grpc.RpcError:
            pass
