"""Two turns of one conversation."""

import operator
from typing import Annotated, TypedDict

from botocore.config import Config
from langgraph.graph import START, StateGraph
from langgraph_checkpoint_aws import DynamoDBSaver


class Chat(TypedDict):
    messages: Annotated[list[str], operator.add]


builder = StateGraph(Chat).add_node("reply", lambda chat: {"messages": ["noted"]}).add_edge(START, "reply")
# The saver's own retries take a quarter of a minute.
saver = DynamoDBSaver(table_name="checkpoints", boto_config=Config(retries={"mode": "standard", "max_attempts": 1}))
graph = builder.compile(checkpointer=saver)
for text in "hello", "goodbye":
    chat = graph.invoke({"messages": [text]}, {"configurable": {"thread_id": "ann"}}, durability="exit")
print(chat["messages"])
