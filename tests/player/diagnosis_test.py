"""What the player says about a program that does not end, and about --log."""

import tempfile
from pathlib import Path

import saved_looks  # noqa: F401 - it puts the player on the path

from assertions import has, same
from fencepost_player.application.diagnosis import note_on_levels, waiting_thread
from fencepost_player.application.last_error import first_error

PARKS = "java.base/java.util.concurrent.locks.LockSupport.park(LockSupport.java:211)"


def thread(title, *frames):
    return f"{title}\n" + "".join(f"\tat {frame}\n" for frame in (PARKS, *frames))


def test_main_thread():
    """The place has the innermost frame, the call of its library, and the caller"""
    main = thread(
        '"main"',
        "org.apache.kafka.common.network.Selector.poll(Selector.java:4)",
        "org.apache.kafka.clients.NetworkClient.poll(NetworkClient.java:3)",
        "org.apache.kafka.clients.consumer.KafkaConsumer.close(KafkaConsumer.java:2)",
        "shop.Orders.stop(Orders.java:9)",
        "shop.Orders.main(Orders.java:1)",
    )
    same(
        waiting_thread(main + thread('"worker"', "shop.Orders.work(Orders.java:7)")),
        'its thread "main" waits in Selector.poll(Selector.java:4), within KafkaConsumer.close(KafkaConsumer.java:2), '
        "within Orders.stop(Orders.java:9)",
    )


def test_other_threads():
    """Without the main thread, the thread that keeps the process alive is named"""
    timer = thread('"timer" daemon', "Orders.tick(Orders.java:3)")
    same(waiting_thread(timer + thread('"pool-1"')), '"main" has returned, but its thread "pool-1" is idle')
    exits = thread('"main"', "java.base/java.lang.Runtime.exit(Runtime.java)", "Orders.main(Orders.java:1)")
    dump = exits + timer + thread('"shutdown"') + thread('"hook"', "Orders.close(Orders.java:5)")
    same(waiting_thread(dump), 'its shutdown hook "hook" waits in Orders.close(Orders.java:5)')


def test_first_error():
    """Warnings and their exceptions are passed over"""
    warning = ["[main] WARN retrying", "java.io.IOException: busy", "\tat A.b(A.java:1)", "Caused by: java.lang.Error"]
    same(first_error(warning), "")
    same(first_error([*warning, "12:00 \x1b[31mERROR\x1b[0m lost", "INFO next", "ERROR later"]), "ERROR lost")
    same(first_error(["ERROR lost", "", "java.io.IOException: disk"]), "ERROR lost java.io.IOException: disk")
    uncaught = 'Exception in thread "a" java.lang.IllegalStateException: b'
    same(first_error([*warning, uncaught]), uncaught)


def test_note_on_levels():
    """A level that adds no line is noted, even if Kafka's settings mention it"""
    with tempfile.TemporaryDirectory() as folder:
        log = Path(folder, "application.log")
        log.write_text("INFO values:\n\tmetrics.recording.level = DEBUG\n")
        has(note_on_levels([("shop", "DEBUG")], [log]), "--log shop=DEBUG added no line to application.log")
        same(note_on_levels([("shop", "INFO")], [log]), "")
        same(note_on_levels([("shop", "DEBUG")], []), "")
        log.write_text("\x1b[32mDEBUG\x1b[0m detail\n")
        same(note_on_levels([("shop", "TRACE")], [log]), "")
