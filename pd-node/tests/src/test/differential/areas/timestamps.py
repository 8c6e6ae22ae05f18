"""Timestamps and ids. Their values differ, so the comparison is of their order and of the refusals."""

from node import grpc, until

from areas.base import CHECKERS, Area


class Timestamps(Area):
    STEPS, WEIGHT = 20, 0

    def prepare(self):
        super().prepare()
        self.last_timestamp, self.last_id = [0, 0], [0, 0]

    def do_allocate(self):
        count = self.mostly(self.pick(1, 2, 1000, 100000), 0)

        def ask(side):
            try:
                answer = next(self.p.nodes[side].stream("Tso", [{"count": count}]))
            except grpc.RpcError as error:
                return error.code().name, error.details()
            before, last = self.last_timestamp[side], answer.timestamp.physical << 18 | answer.timestamp.logical
            self.last_timestamp[side] = last
            return "ok", {
                "count": answer.count,
                "increases": last - count >= before,
                "in one millisecond": answer.timestamp.logical + 1 >= count,
            }

        self.p.compare("Tso", "Tso %d" % count, ask, True)

    do_allocate_2 = do_allocate

    def do_reset(self):
        tag, seconds = self.pick(("past", -60), ("soon", 5), ("too far", 48 * 3600))

        def ask(side):
            node = self.p.nodes[side]
            target = node.tso() + (seconds * 1000 << 18)
            status, text = node.http("POST", "admin/reset-ts", {"tso": str(target)})
            return ("ok", node.tso() > target) if status == 200 else ("HTTP%d" % status, text)

        self.p.compare("POST admin/reset-ts <%s>" % tag, "reset the timestamps by %d s" % seconds, ask, True)

    def do_id(self):
        def ask(side):
            before, self.last_id[side] = self.last_id[side], self.p.nodes[side].call("AllocID")["id"]
            return "ok", self.last_id[side] > before

        self.p.compare("AllocID", "AllocID", ask, True)

    def do_leader(self):
        if len(self.p.members[0]) == 1 or not self.rarely(0.4):
            return
        self.p.trace.append("both clusters get a new leader")
        self.p.change_leaders()
        for node in self.p.nodes:
            # A pause of the checkers ends with the leadership.
            for name in CHECKERS:
                assert until(lambda: node.http("POST", "checker/" + name, {"delay": 10**6})[0] == 200, 60)
        self.p.keep_alive(True)
        self.do_allocate()
        self.do_id()
