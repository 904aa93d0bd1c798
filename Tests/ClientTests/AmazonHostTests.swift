import Client
import Testing

@Suite struct AmazonHostTests {
  @Test(
    "Each of Amazon's endpoints for tables has one for streams, and tells its region",
    arguments: [
      ("dynamodb.eu-west-1.amazonaws.com", "streams.dynamodb.eu-west-1.amazonaws.com", "eu-west-1"),
      ("DynamoDB.us-east-1.AmazonAWS.com", "streams.dynamodb.us-east-1.amazonaws.com", "us-east-1"),
      ("dynamodb.cn-north-1.amazonaws.com.cn", "streams.dynamodb.cn-north-1.amazonaws.com.cn", "cn-north-1"),
      ("dynamodb-fips.us-east-2.amazonaws.com", "streams.dynamodb-fips.us-east-2.amazonaws.com", "us-east-2"),
      ("123456789012.ddb.us-east-1.amazonaws.com", "streams.dynamodb.us-east-1.amazonaws.com", "us-east-1"),
      ("dynamodb.eu-west-1.api.aws", "streams-dynamodb.eu-west-1.api.aws", "eu-west-1"),
      ("dynamodb-fips.us-east-1.api.aws", "streams-dynamodb-fips.us-east-1.api.aws", "us-east-1"),
      ("dynamodb.eusc-de-east-1.amazonaws.eu", "streams.dynamodb.eusc-de-east-1.amazonaws.eu", "eusc-de-east-1"),
      ("dynamodb.r.api.amazonwebservices.eu", "streams-dynamodb.r.api.amazonwebservices.eu", "r"),
      ("dynamodb.us-iso-east-1.c2s.ic.gov", "streams.dynamodb.us-iso-east-1.c2s.ic.gov", "us-iso-east-1"),
    ])
  func known(host: String, streams: String, region: String) {
    #expect(AmazonHost(host)?.streams == streams)
    #expect(AmazonHost(host)?.region == region)
  }

  @Test("Other names tell nothing", arguments: ["localhost", "amazonaws.com", "dynamodb.amazonaws.com.example.org"])
  func others(host: String) {
    #expect(AmazonHost(host) == nil)
    #expect(!AmazonHost.isAmazon(host))
  }

  @Test("A private address of Amazon's is known as such, but not where its streams are") func privateAddress() {
    let host = "vpce-1.dynamodb.eu-west-1.vpce.amazonaws.com"
    #expect(AmazonHost.isAmazon(host))
    #expect(AmazonHost(host) == nil)
  }
}
