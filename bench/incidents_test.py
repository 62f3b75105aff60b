"""Tests the figures of the benchmark of incidents, and how they are shown."""
import unittest
import xml.etree.ElementTree as xml

from incidents import picture, summary
from incidents.figures import Course, measure, served_share

COURSE = Course(began=10, ended=20, published=[("news", 0, 9), ("news", 1, 11), ("news", 2, 19)])
NOTHING = {"lost": 0, "doubled": 0, "stale": 0, "failed": 0, "missed": 0, "pause": 1, "writes_stuck": 0,
           "messages_stuck": 0}


def calls(kind, seconds, outcome="ok"):
    """One call for each of the seconds, with that second as its number."""
    return "".join(f"{kind} 0 {second} {second - 0.5} {second} {outcome}\n" for second in seconds)


def figures(pushes=range(9, 21), sets=range(9, 21), stored=None, more="", messages=(1, 2)):
    output = calls("push", pushes) + calls("set", sets) + "".join(f"message news {n} 0\n" for n in messages) + more
    return measure(COURSE, output, [list(pushes) if stored is None else stored])


class Figures(unittest.TestCase):
    def test_a_client_without_trouble_has_only_its_pace(self):
        self.assertEqual(figures(), NOTHING)

    def test_a_lost_write_is_no_success(self):
        stored = [n for n in range(9, 21) if n not in (11, 12, 13)]
        self.assertEqual(figures(stored=stored), NOTHING | {"lost": 3, "pause": 4})

    def test_a_write_that_was_acknowledged_before_the_incident_can_be_lost(self):
        self.assertEqual(figures(stored=list(range(10, 21)))["lost"], 1)

    def test_an_element_is_doubled_once_however_often_it_is_there(self):
        self.assertEqual(figures(stored=[*range(9, 21), 11, 11]), NOTHING | {"doubled": 1})

    def test_a_failed_write_may_have_run_or_not(self):
        failed = "push 0 30 11 11.5 error timed out\npush 0 31 11 11.5 error timed out\n"
        self.assertEqual(figures(stored=[*range(9, 21), 30], more=failed), NOTHING | {"failed": 1})

    def test_errors_and_messages_before_the_incident_do_not_count(self):
        self.assertEqual(figures(more=calls("get", [9], "error") + calls("get", [15], "stale"), messages=[2]),
                         NOTHING | {"stale": 1, "missed": 1})

    def test_one_caller_without_writes_is_no_recovery(self):
        self.assertEqual(figures(sets=[9, 10, 11, 12]), NOTHING | {"pause": 8, "writes_stuck": 1})
        self.assertEqual(figures(sets=[]), NOTHING | {"pause": 10, "writes_stuck": 1})

    def test_a_channel_without_its_last_messages_is_no_recovery(self):
        self.assertEqual(figures(messages=[1]), NOTHING | {"missed": 1, "messages_stuck": 1})

    def test_set_and_get_are_one_caller(self):
        errors = "".join(calls(kind, [30], "error").replace(" 29.5 30 ", " 11 12 ") for kind in ("push", "set", "get"))
        self.assertEqual(figures(more=errors), NOTHING | {"failed": 2})

    def test_an_unfinished_line_is_left_out(self):
        self.assertEqual(figures(more="push 0 2"), NOTHING)


def requests(numbers, outcome="ok", seconds=0.001):
    """Of a pool that has started at the time 9."""
    return "".join(f"{'set' if n % 2 else 'push'} {n % 3} {n} {9 + n / 100:.6f} {9 + n / 100 + seconds:.6f} {outcome}\n"
                   for n in numbers)


class Served(unittest.TestCase):
    def share(self, output):
        """The requests from 100 to 399 arrive while the shard is dead."""
        return served_share("message news 0 9\n" + output, died=9.995, replaced=12.995)

    def test_the_dead_shard_does_not_count(self):
        healthy = requests(n for n in range(500) if n % 3)
        self.assertEqual(self.share(healthy + requests(range(0, 500, 3), "error")), 100)
        self.assertEqual(self.share(requests(range(0, 500, 3))), 0)

    def test_requests_before_and_after_the_outage_do_not_count(self):
        self.assertEqual(self.share(requests(range(100)) + requests(range(400, 500))), 0)

    def test_an_error_and_a_late_reply_are_not_served(self):
        failed, late = requests(range(100, 175), "error no worker was free"), requests(range(175, 250), seconds=1.1)
        self.assertEqual(self.share(failed + late + requests(range(250, 400), seconds=0.9)), 50)

    def test_requests_that_no_worker_has_taken_are_not_served(self):
        self.assertEqual(self.share(requests(range(130)) + "push 1 130 10.3"), 10)


def results(*rounds, incident="sentinel-killed"):
    return {"clients": {name: {"version": "1", "settings": "none"} for name in ("valkeyxx", "store", "peer")},
            "rounds": [{incident: {name: NOTHING | own for name, own in each.items()}} for each in rounds]}


class Shown(unittest.TestCase):
    def frames(self, **clients):
        """Without the one in the legend."""
        drawn = xml.fromstring(picture.draw(results(clients)))
        return sum(shape.get("class") == "series2-line" for shape in drawn) - 1

    def test_a_peer_that_is_clearly_ahead_is_marked(self):
        self.assertEqual(self.frames(valkeyxx={"missed": 9, "pause": 2}, store={}, peer={}), 2)

    def test_our_own_store_and_a_small_lead_are_not(self):
        self.assertEqual(self.frames(valkeyxx={"missed": 9}, store={}, peer={"missed": 8}), 0)

    def test_one_lost_write_is_a_lead_only_among_few(self):
        self.assertEqual(self.frames(valkeyxx={"lost": 1}, store={}, peer={}), 1)
        self.assertEqual(self.frames(valkeyxx={"lost": 26}, store={}, peer={"lost": 25}), 0)

    def test_a_peer_without_the_deployment_is_not_ahead(self):
        self.assertEqual(self.frames(valkeyxx={"missed": 9}, store={}), 0)

    def test_the_table_has_the_range_of_the_rounds(self):
        text = summary.report(results({"valkeyxx": {"missed": 1200}, "store": {}, "peer": {"lost": 2, "doubled": 1}},
                                      {"valkeyxx": {"missed": 7}, "store": {}, "peer": {"lost": 3}}))
        self.assertIn("| valkeyxx | 1 | 0 | 0 | 1 | 0 | 0 | 7 to 1,200 | 0 |", text)
        self.assertIn("| peer | 1 | 3 | 0 | 1 | 0 | 0 | 0 | 0 |", text)


class ShownShare(unittest.TestCase):
    def results(self, *rounds):
        return results(*({name: {"served": share} for name, share in zip(("valkeyxx", "store", "peer"), each)}
                         for each in rounds), incident="pool-killed")

    def test_a_peer_is_ahead_if_it_serves_clearly_more(self):
        for share, frames in (100, 1), (81, 0), (10, 0):
            drawn = xml.fromstring(picture.draw(self.results((80, 100, share))))
            self.assertEqual(sum(shape.get("class") == "series2-line" for shape in drawn) - 1, frames)

    def test_the_picture_has_the_mean_and_the_table_has_the_range(self):
        both = self.results((78, 0, 100), (82, 0, 100))
        self.assertIn(">80 %<", picture.draw(both))
        self.assertIn("| valkeyxx | 78 to 82 % |\n| store | 0 % |", summary.report(both))

    def test_a_share_of_nothing_is_printed(self):
        self.assertIn("served 0", summary.details("pool-killed", {"store": NOTHING | {"served": 0}}))

    def test_there_is_none_without_a_pool(self):
        without = results({"valkeyxx": {}, "store": {}, "peer": {}})
        self.assertNotIn(summary.SERVED.title, picture.draw(without) + summary.report(without))


if __name__ == "__main__":
    unittest.main()
