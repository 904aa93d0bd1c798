# Like department.yaml, with documents, images, FHIR and a cache. Start it with: Cluster/up --topology radiology

# Keeps everything in archive.d in the cluster's folder. For real data, set 'archive' to another disk or to S3.
backup: true

# Decides on which day a moment falls, in all services.
# timeZone: America/Los_Angeles

regions:
  - name: us-east-1
    shards: 6
    replication: 3
    nodes:
      - name: n1
      - name: n2
      - name: n3
    coordinators:
      - name: c1
        port: 8000
        loops: 2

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

# If one of these ports is taken, the process gets a free one.
gateway:
  table: ris-patient-tracking
  port: 2575
board:
  table: ris-patient-tracking
  port: 8575
day:
  name: day
documents:
  port: 9000
filing:
  table: ris-patient-tracking
imaging:
  port: 8042
  dicomPort: 11112
fhir:
  port: 8090
redis:
  name: redis
