# Two regions. The first has three nodes and mirrors its table to PostgreSQL, so every consumer of a table's changes
# can run here. One endpoint serves both regions. A request goes to the region that it is signed for.
regions:
  - name: us-east-1
    shards: 3
    replication: 3
    nodes:
      - name: us-n1
      - name: us-n2
      - name: us-n3
    coordinators:
      - name: us-c1
        port: 8000
        loops: 1
  - name: eu-west-1
    shards: 2
    replication: 1
    nodes:
      - name: eu-n1
    coordinators:
      - name: eu-c1
        port: 8001
        loops: 1

# Each is a CreateTable request.
tables:
  - TableName: ris-patient-tracking
    BillingMode: PAY_PER_REQUEST
    AttributeDefinitions:
      - {AttributeName: PK, AttributeType: S}
      - {AttributeName: SK, AttributeType: S}
      - {AttributeName: GSI1PK, AttributeType: S}
      - {AttributeName: GSI1SK, AttributeType: S}
      - {AttributeName: GSI2PK, AttributeType: S}
      - {AttributeName: GSI2SK, AttributeType: S}
    KeySchema:
      - {AttributeName: PK, KeyType: HASH}
      - {AttributeName: SK, KeyType: RANGE}
    GlobalSecondaryIndexes:
      - IndexName: GSI1-StatusBoard
        KeySchema:
          - {AttributeName: GSI1PK, KeyType: HASH}
          - {AttributeName: GSI1SK, KeyType: RANGE}
        Projection: {ProjectionType: ALL}
      - IndexName: GSI2-ModalitySchedule
        KeySchema:
          - {AttributeName: GSI2PK, KeyType: HASH}
          - {AttributeName: GSI2SK, KeyType: RANGE}
        Projection: {ProjectionType: ALL}
    StreamSpecification:
      StreamEnabled: true
      StreamViewType: NEW_AND_OLD_IMAGES

# Loaded once, with dates around the day of the first start.
sampleData:
  table: ris-patient-tracking
  seed: 1
  patients: 200

# The cluster's own PostgreSQL, stored in the cluster's folder, and the sink that mirrors the table to it.
postgres:
  name: postgres
sink:
  name: sink
  table: ris-patient-tracking
  mapping: ris
