"""Compares the harms that `serve` reports with an outside account.

Each seed draws a writer and a fault. An exact harm must equal the account, and a lower bound must not
exceed the account. The seeds begin at FENCEPOST_FIRST_SEED or 1. Each case leaves its files
in real-clients/sessions/NAME of the build folder."""

import os
import random
import shlex
from dataclasses import dataclass
from functools import partial

import pytest
from account import read_account
from cases import CACHE, run_cases, run_serve, select
from programs import install, java_command, python_command

from place import PROGRAM

SEEDS = 24
SESSIONS_AT_ONCE = 7  # a session mostly sleeps
SESSION_SECONDS_MAX = 180
WRITING_MS = 20_000
SCHEDULING_MS = 500
# Each pace has the milliseconds between two sends, and the number of records in a send.
PACES = {"steady": (50, 1), "slow": (900, 1), "bursts": (3000, 60)}
FAULTS = (
    "crash leader(t-0) {period}",
    "crash follower(t-0) {period}",
    "crash brokers {period}",
    "pause leader(t-0) {period}",
    "cut leader(t-0) from brokers controllers {period}",
    "isolate application {period}",
    "cut brokers from application one_way {period}; reset brokers from application at {end}s",
)


@dataclass(frozen=True)
class Trial:
    faults: str
    settings: dict
    library: str = "librdkafka"
    pace: str = "steady"
    partitions: int = 1
    resends: bool = False


def draw_settings(rng, library):
    is_idempotent = rng.random() < 0.5
    request_ms, delivery_ms = rng.choice([(None, None), (1500, None), (1000, 2000), (2000, 5000), (4000, 5000)])
    settings = {
        "enable.idempotence": str(is_idempotent).lower(),
        "acks": "all" if is_idempotent else rng.choice(["0", "1", "1", "1", "all", "all"]),
        "retries": rng.choice([None, None, 3, 1 if is_idempotent else 0]),
        "linger.ms": rng.choice([None, 0, 50, 300]),
        "batch.size": rng.choice([None, None, 200, 1000]),
        "max.in.flight.requests.per.connection": rng.choice([None, 1, 2, 5]),
        "request.timeout.ms": request_ms,
        "delivery.timeout.ms": delivery_ms,
    }
    if library == "librdkafka":  # only the broker enforces this library's request.timeout.ms
        settings["socket.timeout.ms"] = rng.choice([None, request_ms])
    return {key: value for key, value in settings.items() if value is not None}


def draw_trial(seed):
    """Any 14 consecutive seeds combine each fault with each library."""
    rng = random.Random(seed)
    library = ("librdkafka", "java")[seed % 2]
    start, length = rng.randint(3, 6), rng.choice([4, 12, 12])
    return Trial(
        faults=FAULTS[seed % len(FAULTS)].format(period=f"at {start}s for {length}s", end=start + length),
        settings=draw_settings(rng, library),
        library=library,
        pace=rng.choice(["steady", *PACES]),
        partitions=rng.choice([1, 3]),
        resends=rng.random() < 0.5,
    )


def serve(trial, folder):
    gap, count = PACES[trial.pace]
    times = [at for at in range(0, WRITING_MS, gap) for _ in range(count)]
    schedule = sorted((at, value % trial.partitions, value) for value, at in enumerate(times))
    (folder / "schedule.txt").write_text("".join(f"{at} {partition} {value}\n" for at, partition, value in schedule))
    writer = java_command(CACHE, "Writer") if trial.library == "java" else python_command(CACHE, "writer.py")
    writer += ["resend" if trial.resends else "drop", *(f"{key}={value}" for key, value in trial.settings.items())]
    reader = [*python_command(CACHE, "read_log.py"), str(trial.partitions), str(folder / "log.txt")]
    options = ["--topic", f"t:{trial.partitions}", "--check", shlex.join(reader), "--format", "json"]
    options += [f"--fault={fault}" for fault in trial.faults.split("; ")]
    _, result = run_serve([PROGRAM, "serve", *options, "--", *writer], folder, SESSION_SECONDS_MAX)
    assert result["session"]["command_exit"] == 0, f"the writer failed in {trial}"
    return result


def tolerance_ms(trial):
    """Returns by how much the two accounts of stopped writes may differ.

    The writer and Fencepost see a send or an answer at different times, because both wait for a core and because a
    record lingers. The wire also cannot show when the first dropped record was sent. At a regular pace, that time is
    uncertain by the gap between two records."""
    gap, count = PACES[trial.pace]
    return SCHEDULING_MS + trial.settings.get("linger.ms", 5) + (gap if count == 1 else 0)


def compare(trial, exact, folder):
    """The harms agree with the outside account. The harms in `exact` must be exact, because a bound of 0 is no help."""
    result = serve(trial, folder)
    tolerance = tolerance_ms(trial)
    own = read_account(folder, tolerance)
    ranges = {
        "records_lost": (own.lost, own.lost),
        "records_duplicated": (own.duplicated, own.duplicated),
        "records_failed": (own.failed, own.failed),
        "writes_stopped_us": (max(0, own.stalled_ms - tolerance) * 1000, (own.late_ms + tolerance) * 1000),
        "abandoned": (own.abandoned, own.abandoned),
    }
    checks = {check["name"]: check["records"] for check in result["session"]["checks"]}
    values = result["impact"]["harms"] | {"abandoned": checks["abandoned"] or 0}
    kinds = result["impact"]["harm_kinds"] | {"abandoned": "lower_bound"}
    lines, wrong = [str(trial), str(own)], []
    for name, (least, most) in ranges.items():
        value, kind = values[name], kinds[name]
        agrees = {"exact": least <= value <= most, "lower_bound": value <= most, "unmeasured": True}[kind]
        if not agrees or (name in exact and kind != "exact"):
            wrong.append(name)
        lines.append(f"{name}: Fencepost {value} ({kind}), outside {least if least == most else f'{least} to {most}'}")
    accounts = "\n".join(lines)
    (folder / "accounts.txt").write_text(f"{accounts}\n")
    assert not wrong, f"the accounts differ in {', '.join(wrong)}\n{accounts}"


def fixed_cases():
    patient = {"enable.idempotence": "true"}
    impatient = patient | {"delivery.timeout.ms": 5000}
    rows = {
        # After a timeout, librdkafka drops the oldest records, and retries the others in new batches.
        "new-batches": (Trial("crash follower(t-0) at 2s for 12s", impatient), ["records_duplicated"]),
        # No timestamp on the wire is older than the timeout, although the writes stop for much longer.
        "stall-beyond-timeout": (Trial("crash brokers at 4s for 12s", impatient, resends=True), []),
        "leader-crash": (Trial("crash leader(t-0) at 4s for 12s", patient), ["writes_stopped_us"]),
        "zombie": (Trial("cut leader(t-0) from brokers controllers at 4s for 12s", {"acks": "1"}), ["records_lost"]),
    }
    return {f"account-{name}": partial(compare, *row) for name, row in rows.items()}


def drawn_cases():
    first = int(os.environ.get("FENCEPOST_FIRST_SEED") or 1)
    return {f"account-seed-{seed}": partial(compare, draw_trial(seed), []) for seed in range(first, first + SEEDS)}


CASES = fixed_cases() | drawn_cases()


@pytest.fixture(scope="module")
def failures(request):
    install(CACHE, ("java", "python"))
    return dict(run_cases(select(CASES, request), SESSIONS_AT_ONCE))


@pytest.mark.parametrize("name", CASES)
def test_case(name, failures):
    """The case of this name passes"""
    if failures[name]:
        pytest.fail(failures[name], pytrace=False)
