# Functions for a bug's `before`. It runs for each case, and curl starts much faster than an SDK.

# call OPERATION JSON
call() {
  curl -sS --fail-with-body --noproxy '*' --aws-sigv4 "aws:amz:$AWS_REGION:dynamodb" --user local:local \
    -H "x-amz-target: DynamoDB_20120810.$1" -H 'content-type: application/x-amz-json-1.0' -d "$2" "$AWS_ENDPOINT_URL"
}

# table NAME PARTITION_KEY [SORT_KEY] : the keys are strings.
table() {
  keys='{"AttributeName": "'$2'", "KeyType": "HASH"}'
  types='{"AttributeName": "'$2'", "AttributeType": "S"}'
  if [ $# = 3 ]; then
    keys=$keys', {"AttributeName": "'$3'", "KeyType": "RANGE"}'
    types=$types', {"AttributeName": "'$3'", "AttributeType": "S"}'
  fi
  call CreateTable '{"TableName": "'"$1"'", "BillingMode": "PAY_PER_REQUEST",
    "KeySchema": ['"$keys"'], "AttributeDefinitions": ['"$types"']}'
}

# ttl TABLE ATTRIBUTE
ttl() {
  call UpdateTimeToLive '{"TableName": "'"$1"'", "TimeToLiveSpecification": {"Enabled": true, "AttributeName": "'"$2"'"}}'
}

# bucket NAME : `gantry explore` passes the call to moto_server.
bucket() {
  curl -sS --fail-with-body --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 --user local:local -X PUT "$AWS_ENDPOINT_URL/$1"
}

# put TABLE ITEM
put() { call PutItem '{"TableName": "'"$1"'", "Item": '"$2"'}'; }
