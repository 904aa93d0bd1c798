import Testing

@testable import Drills

@Suite struct UserVariableTests {
  private func isPassedOn(_ assignment: String) -> Bool {
    let parts = assignment.split(separator: "=", maxSplits: 1).map(String.init)
    let environment = CommandEnvironment(inherited: [parts[0]: parts[1]], regions: ["us"])
    let isPassed = environment.variables(endpoint: "drill")[parts[0]] == parts[1]
    #expect(environment.withheld == (isPassed ? [] : [parts[0]]))
    return isPassed
  }

  @Test(arguments: [
    "AWS_STORAGE_BUCKET_NAME=media", "AWS_S3_FILE_OVERWRITE=False", "AWS_LOCATION=static/", "AWS_MAX_ATTEMPTS=3",
    "AWS_SNS_TOPIC_ARN=arn:aws:sns:us-east-1:000000000000:orders", "AWS_KMS_KEY_ID=alias/orders",
    "AWS_LAMBDA_FUNCTION_NAME=orders", "AWS_DYNAMODB_TABLE=orders", "AWS_CA_BUNDLE=/etc/ca.pem",
    "AWS_ENDPOINT_URL_SQS=http://127.0.0.1:9324", "AWS_ENDPOINT_URL_S3=http://localhost:9000/",
    "AWS_ENDPOINT_URL_COGNITO_IDENTITY=http://[::1]:5000", "AWS_S3_ENDPOINT_URL=http://localhost:9000",
    "AWS_SQS_QUEUE_URL=http://127.0.0.1:9324/000000000000/orders", "DATABASE_PASSWORD=x",
  ])
  func settingsAndMocksOnLoopbackStay(assignment: String) { #expect(isPassedOn(assignment)) }

  @Test(arguments: [
    "AWS_BEARER_TOKEN_BEDROCK=x", "AWS_ROLE_ARN=arn:aws:iam::0:role/r", "AWS_WEB_IDENTITY_TOKEN_FILE=token",
    "AWS_DEFAULT_PROFILE=x", "AWS_S3_ACCESS_KEY_ID=x", "AWS_S3_SECRET_ACCESS_KEY=x", "AWS_ACCESS_KEY=x",
    "AWS_CONTAINER_CREDENTIALS_FULL_URI=http://127.0.0.1:1/", "AWS_EC2_METADATA_SERVICE_ENDPOINT=http://127.0.0.1:1",
    "AWS_LOGIN_CACHE_DIRECTORY=cache", "AWS_USE_FIPS_ENDPOINT=true", "AWS_ACCOUNT_ID_ENDPOINT_MODE=required",
    "AWS_ENDPOINT_URL_SQS=https://sqs.us-east-1.amazonaws.com", "AWS_ENDPOINT_URL_SQS=http://127.0.0.1.example.com",
    "AWS_ENDPOINT_URL_SQS=http://127.0.0.1:1@example.com", "AWS_S3_CUSTOM_DOMAIN=media.s3.amazonaws.com",
    "AWS_DYNAMODB_ENDPOINT=http://localhost:8000", "AWS_ENDPOINT=http://localhost:4566",
  ])
  func credentialsAndWaysPastTheDrillGo(assignment: String) { #expect(!isPassedOn(assignment)) }

  @Test(arguments: [
    "AWS_NEW=/home/ann/.aws/new", "AWS_NEW=https://example.com/keys", "AWS_NEW=AKIAEXAMPLE", "AWS_NEW_TOKEN=x",
    "AWS_NEW_HOST=example.com", "AWS_NEW_CREDENTIALS_URI=http://127.0.0.1:1", "AWS_PREFER_NEW_ENDPOINTS=true",
  ])
  func sourcesThatNoSDKHasYetGoToo(assignment: String) { #expect(!isPassedOn(assignment)) }
}
