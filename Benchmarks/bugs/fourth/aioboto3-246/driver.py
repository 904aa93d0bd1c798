"""Two tasks store their readings through one batch writer. The second sensor is slower."""

import asyncio
import os

import aioboto3


async def store(writer, readings, seconds):
    await asyncio.sleep(seconds)
    for reading in readings:
        await writer.put_item(Item={"id": reading})


async def main():
    async with aioboto3.Session().resource("dynamodb", endpoint_url=os.environ["AWS_ENDPOINT_URL"]) as dynamodb:
        table = await dynamodb.Table("readings")
        async with table.batch_writer(flush_amount=2) as writer:
            await asyncio.gather(store(writer, ["a1", "a2"], 0), store(writer, ["b1"], 1))
    print("stored")


asyncio.run(main())
