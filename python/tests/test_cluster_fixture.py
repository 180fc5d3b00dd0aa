"""How pytest reports the tests that use the fixture fencepost_cluster or the marker fencepost_drill."""

import re

import pytest

PRELUDE = """
import unittest
import pytest
from confluent_kafka import KafkaException, Producer

cluster = pytest.mark.fencepost_cluster
undecided = cluster(expect="writes_stopped <= 1s")

def connect(session, **settings):
    producer = Producer({"bootstrap.servers": session.bootstrap_servers, **settings})
    producer.list_topics("t", timeout=30)
    return producer

def write(producer):
    producer.produce("t", "order", partition=0)
    assert producer.flush(10) == 0
"""
KEEPS_REPORTS = """
import pytest

@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport(item, call):
    report = yield
    setattr(item, "report_of_" + call.when, report)
    return report
"""
# Each name ends with the test's outcomes.
CASES = """
@pytest.fixture
def flushing(fencepost_cluster, request):
    producer = connect(fencepost_cluster, acks=1)
    yield
    assert request.node.report_of_call.passed
    write(producer)

@pytest.fixture
def broken(fencepost_cluster):
    raise KeyError

@undecided
def test_write_at_teardown_PASSED(flushing): pass

def test_loss_FAILED(fencepost_cluster, flushing):
    fencepost_cluster.fault("cut leader(t-0) from brokers controllers for 30s")

def test_health_check_PASSED(fencepost_cluster):
    connect(fencepost_cluster)

def test_outage_PASSED(fencepost_cluster):
    producer = connect(fencepost_cluster)
    write(producer)
    fencepost_cluster.fault("crash brokers")
    producer.poll(0.1)

def test_idle_fault_FAILED(fencepost_cluster):
    fencepost_cluster.fault("crash b1")

@cluster(drill="crash")
def test_idle_drill_FAILED(fencepost_cluster): pass

def test_refused_FAILED(fencepost_cluster):
    with pytest.raises(KafkaException):
        connect(fencepost_cluster, **{"transactional.id": "a"}).init_transactions(1)

@undecided
class TestUndecided:
    def test_plain_FAILED(self, fencepost_cluster): pass
    def test_late_request_FAILED(self, request): request.getfixturevalue("fencepost_cluster")
    def test_own_result_PASSED(self, fencepost_cluster): fencepost_cluster.result()
    def test_skip_SKIPPED(self, fencepost_cluster): pytest.skip()
    def test_setup_ERROR(self, broken): pass
    def test_own_FAILED(self, fencepost_cluster): raise KeyError
    @pytest.mark.xfail(strict=True)
    def test_strict_XFAIL(self, fencepost_cluster): pass
    @pytest.mark.xfail(raises=KeyError)
    def test_other_reason_FAILED(self, fencepost_cluster): pass

def test_unannounced_PASSED_ERROR(request):
    request.getfixturevalue("fencepost_cluster").fault("crash b1")

@undecided
@pytest.mark.usefixtures("fencepost_cluster")
class TestUnit(unittest.IsolatedAsyncioTestCase):
    async def test_async_FAILED(self): pass
    def test_unit_SKIPPED(self): self.skipTest("")

class TestUnitDrill(unittest.TestCase):
    @pytest.mark.fencepost_drill
    def test_drill_ERROR(self): pass
"""
UNDECIDED = PRELUDE + "@undecided\ndef test_it(fencepost_cluster): pass"


def test_a_session_decides_only_a_test_that_has_passed(pytester):
    pytester.makeconftest(KEEPS_REPORTS)
    pytester.makepyfile(PRELUDE + CASES)
    result = pytester.runpytest_subprocess("-vv")
    expected = [(name, word) for name in re.findall(r"def (test_\w+)", CASES) for word in re.findall("[A-Z]+", name)]
    assert re.findall(r"^\S+::(test_\w+) ([A-Z]+)", result.stdout.str(), re.M) == expected
    result.stdout.fnmatch_lines(["FAILED *test_loss_FAILED - *lost 1 record*", "FAILED *test_own_FAILED - KeyError"])


def test_xdist_and_junit_get_one_failure(pytester):
    pytester.makepyfile(UNDECIDED)
    result = pytester.runpytest_subprocess("-n1", "--junitxml=out.xml")
    result.assert_outcomes(failed=1)
    assert result.ret == 1
    assert 'errors="0" failures="1" skipped="0" tests="1"' in (pytester.path / "out.xml").read_text(encoding="utf-8")


def test_an_earlier_plugin_can_still_run_the_test(pytester):
    pytester.makepyfile(UNDECIDED, other="def pytest_runtest_protocol(item):\n print('took', item.name)\n return True")
    result = pytester.runpytest_subprocess("-p", "other")
    result.assert_outcomes()
    result.stdout.fnmatch_lines(["*took test_it"])


def test_an_interrupted_teardown_keeps_the_failure(pytester):
    pytester.makepyfile("""
        def interrupt(): raise KeyboardInterrupt
        def test_it(fencepost_cluster, request):
            request.addfinalizer(interrupt)
            assert False
    """)
    pytester.runpytest_subprocess().assert_outcomes(failed=1)


def test_a_drill_runs_the_test_under_each_failure(pytester):
    pytester.makepyfile(f"""{PRELUDE}
@pytest.mark.fencepost_drill
def test_idle(): pass

@pytest.mark.fencepost_drill("outage", fault_duration="17s")
@cluster(brokers=4)
def test_chosen(fencepost_cluster):
    producer = connect(fencepost_cluster)
    producer.produce("t", "order")
    producer.flush(0.5)
    result = fencepost_cluster.result()
    crash, restart = [fault for fault in result["faults"] if fault["t_us"] >= 0]
    assert (len(crash["who"]), restart["t_us"] - crash["t_us"]) == (4, 17_000_000)
""")
    result = pytester.runpytest_subprocess("-v", "--strict-markers")
    result.assert_outcomes(failed=4, passed=1)
    idle = [f"*test_idle?{row}? FAILED*" for row in ("crash", "zombie", "no-reply", "outage")]
    result.stdout.fnmatch_lines([*idle, "*test_chosen?outage? PASSED*"])


@pytest.mark.parametrize("arguments", ["'wrong'", "wrong=1"])
def test_a_drill_refuses_a_wrong_argument(pytester, arguments):
    pytester.makepyfile(f"import pytest\n@pytest.mark.fencepost_drill({arguments})\ndef test_it(): pass")
    pytester.runpytest().stdout.fnmatch_lines(["test_it: fencepost_drill takes 'crash', *, not 'wrong'"])


def test_a_deferred_failure_spares_the_preparation(pytester):
    pytester.makepyfile(
        PRELUDE
        + """
pytestmark = pytest.mark.fencepost_drill("zombie", deferred=True)

@pytest.mark.parametrize("begins", [True, False])
def test_seeded(fencepost_cluster, begins):
    producer = connect(fencepost_cluster, acks=1)
    for _ in range(3):
        write(producer)
    fencepost_cluster.wait_for("high_watermark(t-0, b1) = 3")
    if begins:
        fencepost_cluster.begin_failure()
    write(producer)
"""
    )
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(failed=2)
    result.stdout.fnmatch_lines(["*lost 1 record that*", "*never called begin_failure()*"])


def test_a_module_shares_a_cluster_whose_session_is_judged(pytester):
    pytester.makepyfile(
        PRELUDE
        + """
import os

@pytest.fixture(scope="module")
def kafka(fencepost_serve):
    with fencepost_serve() as session:
        yield session

def test_first(kafka):
    assert os.environ["KAFKA_BOOTSTRAP_SERVERS"] == kafka.bootstrap_servers
    kafka.fault("cut leader(t-0) from brokers controllers for 30s")

def test_second(kafka):
    write(connect(kafka, acks=1))
"""
    )
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(passed=2, errors=1)
    result.stdout.fnmatch_lines(["*lost 1 record that*"])


def test_the_plugin_is_inactive_below_pytest_7(pytester):
    result = pytester.runpython_c(
        "import pytest; del pytest.StashKey; from fencepost import pytest_plugin;"
        "print([name for name in vars(pytest_plugin) if name.startswith('pytest_')])"
    )
    assert result.outlines == ["['pytest_configure']"]
