# What the checks of packages share.

step() { echo "- $*" >&2; }

# soon COMMAND… : repeats a command until it succeeds, for two minutes at most. Prints its last output.
soon() {
  local end=$((SECONDS + 120)) output
  until output=$("$@" 2>&1); do
    [ $SECONDS -lt $end ] || stop "this did not succeed: $*"$'\n'"$output"
    sleep 1
  done
  echo "$output"
}

# expect TEXT COMMAND… : the command succeeds, and its output has the text.
expect() {
  local text=$1 output; shift
  output=$("$@" 2>&1) || stop "this failed: $*"$'\n'"$output"
  [[ $output == *"$text"* ]] || stop "expected '$text' from: $*"$'\n'"$output"
}

# refuses TEXT COMMAND… : the command fails, and its output has the text.
refuses() {
  local text=$1 output; shift
  ! output=$("$@" 2>&1) || stop "this should have failed: $*"$'\n'"$output"
  [[ $output == *"$text"* ]] || stop "expected '$text' from: $*"$'\n'"$output"
}

# dynamodb PID ENDPOINT ARGUMENT… : this machine's AWS CLI, in the network of a process, without the user's own settings.
# With $key_file and $authority it signs with that key and trusts that authority.
dynamodb() {
  local protection=(AWS_ACCESS_KEY_ID=local AWS_SECRET_ACCESS_KEY=local)
  [ -z "${key_file:-}" ] || protection=("AWS_SHARED_CREDENTIALS_FILE=$key_file")
  [ -z "${authority:-}" ] || protection+=("AWS_CA_BUNDLE=$authority")
  nsenter --target "$1" --net env -i "PATH=$PATH" "HOME=$work" AWS_DEFAULT_REGION=us-east-1 AWS_EC2_METADATA_DISABLED=true \
    "${protection[@]}" aws dynamodb --endpoint-url "$2" --output text "${@:3}"
}

# write_order PID ENDPOINT, read_order PID ENDPOINT
write_order() {
  expect orders dynamodb "$@" create-table --table-name orders --billing-mode PAY_PER_REQUEST \
    --key-schema AttributeName=id,KeyType=HASH --attribute-definitions AttributeName=id,AttributeType=S
  dynamodb "$@" put-item --table-name orders --item '{"id": {"S": "order-17"}}'
}
read_order() { expect order-17 dynamodb "$@" scan --table-name orders --consistent-read; }

[ "$(id -u)" = 0 ] || stop "namespaces need root; run this with sudo"
need_program aws awscli
