import os

ORDERS = "s3+ddb://lake/orders?ddbTableName=commits"
OPTIONS = {
    "allow_http": "true",
    "aws_endpoint": os.environ["AWS_ENDPOINT_URL"],
    "dynamodb_endpoint": os.environ["AWS_ENDPOINT_URL"],
}
