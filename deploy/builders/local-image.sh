# The container image with the defaults of DynamoDB Local's. Existing volumes belong to that image's user.
source deploy/builders/image.sh

image_name=gantry-local
image_defaults=(--user 1000:1000 --workingdir /home/dynamodblocal)
image_command='["-jar", "DynamoDBLocal.jar", "-inMemory"]'

build_local_image() { build_image "$1"; }
