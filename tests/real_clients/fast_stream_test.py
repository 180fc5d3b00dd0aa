"""`fast_stream_test.py COUNT` sends words through two topics with FastStream, and fails unless all arrive."""

import asyncio
import os
import sys

from faststream.kafka import KafkaBroker

broker = KafkaBroker(os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(","), acks="all", logger=None)
arrived = set()


@broker.subscriber("words", group_id="shouters", auto_offset_reset="earliest")
@broker.publisher("shouts")
async def shout(word: str):
    return word.upper()


@broker.subscriber("shouts", group_id="listeners", auto_offset_reset="earliest")
async def listen(word: str):
    arrived.add(word)


async def main(count):
    async with broker:
        await broker.start()
        for number in range(count + 900):
            if number < count:
                await broker.publish(f"word{number}", "words")
            elif len(arrived) == count:
                break
            await asyncio.sleep(0.1)
    print(f"{len(arrived)} of {count} words arrived")
    return len(arrived) != count


sys.exit(asyncio.run(main(int(sys.argv[1]))))
